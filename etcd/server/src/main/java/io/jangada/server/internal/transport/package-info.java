// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Opens the client ports, and decodes a client's bytes into calls and HTTP requests. A gRPC call passes through {@code connections} and
 * {@code calls}, and then goes to the package {@code admission}. Owned by the Netty loops.
 */
@NullMarked
package io.jangada.server.internal.transport;

import org.jspecify.annotations.NullMarked;
