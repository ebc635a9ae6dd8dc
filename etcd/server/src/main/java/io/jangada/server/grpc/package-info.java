/**
 * The gRPC services of the etcd v3 API. The Netty loops call them, and they never block a loop.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.grpc;

import org.jspecify.annotations.NullMarked;
