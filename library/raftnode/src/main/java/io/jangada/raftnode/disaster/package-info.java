// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Recovers a group that has lost its majority, when an operator requests it (ADR 30). Start with {@code RecoveryPlanner}. */
@NullMarked
package io.jangada.raftnode.disaster;

import org.jspecify.annotations.NullMarked;
