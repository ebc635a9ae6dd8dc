// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Clusters for testing your own state machine, in the thread of the test, with virtual time and
 * with disks in memory.
 */
@NullMarked
package io.jangada.testkit.raft;

import org.jspecify.annotations.NullMarked;
