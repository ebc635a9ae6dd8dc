// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Detects a group's problems: a hung state machine or disk, diverged members, and stalled progress. */
@NullMarked
package io.jangada.raftnode.checks;

import org.jspecify.annotations.NullMarked;
