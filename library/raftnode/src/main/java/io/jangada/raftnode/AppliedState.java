// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;

/**
 * The position in the log up to which a state machine has applied entries. Immutable.
 *
 * @param last the last entry that the state machine has applied
 * @param confState the membership after that entry
 */
public record AppliedState(EntryId last, ConfState confState) {
    /** The state before the first entry, without members. */
    public static final AppliedState NONE = new AppliedState(EntryId.ZERO, ConfState.EMPTY);

    /** The index of the last applied entry; 0 if there is none. */
    public long index() {
        return last.index();
    }
}
