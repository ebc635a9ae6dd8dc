// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.EntryId;

/** The core's answer to a proposal. */
public sealed interface ProposeOutcome {
    /**
     * This member leads and has appended the entries. They may still be lost.
     *
     * @param last the ID of the last entry
     */
    record Appended(EntryId last) implements ProposeOutcome {}

    /**
     * This member is a follower and has sent the entries to the leader. They may be lost.
     *
     * @param leader the leader's ID
     */
    record Forwarded(long leader) implements ProposeOutcome {}

    /**
     * The entries were certainly not accepted, so it is safe to propose them again.
     *
     * @param reason why the proposal was dropped
     * @param leader the leader's ID; 0 if this member knows no leader
     */
    record Dropped(DropReason reason, long leader) implements ProposeOutcome {}
}
