// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Serves gRPC calls without grpc-java's server, over Netty's HTTP/2 codec or in-process (ADR 31). */
@NullMarked
package io.jangada.server.internal.transport.calls;

import org.jspecify.annotations.NullMarked;
