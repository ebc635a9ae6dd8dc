// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Defines the events and the state that a group's components share. Start with {@code GroupEvent}. */
@NullMarked
package io.jangada.raftnode.state;

import org.jspecify.annotations.NullMarked;
