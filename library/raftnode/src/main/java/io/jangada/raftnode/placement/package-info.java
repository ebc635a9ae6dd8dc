// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Moves leaders to the members with the highest priority, and evens out their numbers. {@code Placement} explains how. */
@NullMarked
package io.jangada.raftnode.placement;

import org.jspecify.annotations.NullMarked;
