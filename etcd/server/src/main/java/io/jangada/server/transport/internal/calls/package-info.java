/** Serves gRPC's calls without gRPC's server: on Netty's HTTP/2 codec, and within the process (ADR 31). */
@NullMarked
package io.jangada.server.transport.internal.calls;

import org.jspecify.annotations.NullMarked;
