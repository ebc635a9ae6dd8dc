// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Decides which Raft messages of the peers reach a group. {@code MessageFilter} has the rules, and {@code Reason} says why each one exists.
 */
@NullMarked
package io.jangada.raftnode.filter;

import org.jspecify.annotations.NullMarked;
