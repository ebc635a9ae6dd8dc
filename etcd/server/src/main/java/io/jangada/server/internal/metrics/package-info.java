// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** A member's metrics. They have etcd's names if they have etcd's meaning. Any thread may update them. */
@NullMarked
package io.jangada.server.internal.metrics;

import org.jspecify.annotations.NullMarked;
