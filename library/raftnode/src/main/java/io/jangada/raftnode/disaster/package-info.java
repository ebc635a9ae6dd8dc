// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Disaster recovery of a group that has lost its majority (ADR 30). {@code RecoveryPlanner} checks and plans it, and {@code
 * DisasterRecovery} carries it out.
 */
@NullMarked
package io.jangada.raftnode.disaster;

import org.jspecify.annotations.NullMarked;
