// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Decodes a client's bytes into calls and HTTP requests. A gRPC call passes through {@code connections} and {@code calls}, and then goes
 * to the package {@code admission}. The public classes in {@code http} open the ports, and set up these handlers.
 */
@NullMarked
package io.jangada.server.transport.internal;

import org.jspecify.annotations.NullMarked;
