// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;

/**
 * A member's state in a few numbers, which is cheap to read (etcd raft: BasicStatus). Immutable.
 *
 * @param id the member's ID
 * @param hardState the current term, vote and commit index, saved or not
 * @param softState the leader and this member's role
 * @param applied the last index that the state machine has confirmed
 * @param last the last entry of the log, stable or not
 * @param transferTarget the member that will get the leadership; 0 if no transfer is in
 *     progress
 */
public record BasicStatus(long id, HardState hardState, SoftState softState, long applied,
        EntryId last, long transferTarget) {}
