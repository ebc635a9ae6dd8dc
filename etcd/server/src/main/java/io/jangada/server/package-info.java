// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * A member of an etcd cluster in your process. {@link io.jangada.server.EtcdServer} starts and stops it. The other classes check, save and
 * restore a member that does not run.
 */
@NullMarked
package io.jangada.server;

import org.jspecify.annotations.NullMarked;
