// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * etcd's gRPC services. The Netty loops call the services, which never block a loop.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.grpc;

import org.jspecify.annotations.NullMarked;
