// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The state of one group on this member, and its events and effects. Begin with {@code Group}. */
@NullMarked
package io.jangada.raftnode.group;

import org.jspecify.annotations.NullMarked;
