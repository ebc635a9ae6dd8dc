// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * A member of an etcd cluster in your process. {@link io.jangada.server.EtcdServer} starts and stops it. The other classes check, save and
 * restore a member that does not run.
 *
 * <p>The subpackages other than {@code config} are wiring. {@code lifecycle} assembles them. A call then passes through {@code transport},
 * {@code admission}, a service in {@code grpc} with its code in {@code services}, and {@code member}, which proposes it. {@code apply}
 * applies the committed entry.
 */
@NullMarked
package io.jangada.server;

import org.jspecify.annotations.NullMarked;
