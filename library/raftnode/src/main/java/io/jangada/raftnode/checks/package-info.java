// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Finds out what is wrong with a group: a state machine or a disk that hangs, members that differ, and why it makes no progress. */
@NullMarked
package io.jangada.raftnode.checks;

import org.jspecify.annotations.NullMarked;
