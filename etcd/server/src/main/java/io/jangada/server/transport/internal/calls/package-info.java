/** Serves gRPC calls without grpc-java's server, over Netty's HTTP/2 codec or in-process (ADR 31). */
@NullMarked
package io.jangada.server.transport.internal.calls;

import org.jspecify.annotations.NullMarked;
