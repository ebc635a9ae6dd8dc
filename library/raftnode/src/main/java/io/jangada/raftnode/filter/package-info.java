// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Decides which incoming Raft messages reach a group. {@code MessageGate} takes each message, {@code MessageFilter} has the rules, and
 * {@code Reason} says why each rule exists.
 */
@NullMarked
package io.jangada.raftnode.filter;

import org.jspecify.annotations.NullMarked;
