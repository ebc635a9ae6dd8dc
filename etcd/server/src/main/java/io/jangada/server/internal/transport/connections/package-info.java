// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Netty's handlers for a client's connection: TLS, HTTP/1.1, HTTP/2 and their limits. Start with {@code Http2Server}. */
@NullMarked
package io.jangada.server.internal.transport.connections;

import org.jspecify.annotations.NullMarked;
