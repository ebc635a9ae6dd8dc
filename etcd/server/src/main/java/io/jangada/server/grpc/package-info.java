// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * The public classes that implement etcd's gRPC services, and deprecated interceptors. New code for a service goes into
 * {@code services}. The Netty loops call the services, which never block a loop.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.grpc;

import org.jspecify.annotations.NullMarked;
