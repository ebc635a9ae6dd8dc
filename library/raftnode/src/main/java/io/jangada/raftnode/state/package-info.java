// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** What the parts of a group share: its events, its effects and its state. Begin with {@code GroupEvent}. */
@NullMarked
package io.jangada.raftnode.state;

import org.jspecify.annotations.NullMarked;
