// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The leader's part of the group's time and timers. Begin with {@link io.jangada.raftnode.timers.Timekeeper}. */
@NullMarked
package io.jangada.raftnode.timers;

import org.jspecify.annotations.NullMarked;
