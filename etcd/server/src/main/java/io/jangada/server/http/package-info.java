/**
 * The client ports: gRPC and HTTP on one socket. Owned by the Netty loops.
 *
 * <p>Layer: transport.
 */
@NullMarked
package io.jangada.server.http;

import org.jspecify.annotations.NullMarked;
