// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** What gRPC's clients and servers need for a connection: TLS contexts, ALPN and name lookups. */
@NullMarked
package io.jangada.server.internal.net;

import org.jspecify.annotations.NullMarked;
