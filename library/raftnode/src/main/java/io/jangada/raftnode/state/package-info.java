// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Defines the events, effects and state that a group's components share. Start with {@code GroupEvent}. */
@NullMarked
package io.jangada.raftnode.state;

import org.jspecify.annotations.NullMarked;
