// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Heartbeats between hosts, and the sleep of idle groups. Begin with {@code Sleep}. */
@NullMarked
package io.jangada.raftnode.liveness;

import org.jspecify.annotations.NullMarked;
