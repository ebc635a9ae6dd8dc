// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.DropReason;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;

/** The result of a single change of membership. */
public sealed interface MembershipResult {

    /**
     * The change is committed and in force on this member. The group may still have to leave a
     * joint configuration.
     *
     * @param id the change's log entry
     * @param confState the membership after that entry
     */
    record Changed(EntryId id, ConfState confState) implements MembershipResult {}

    /**
     * The change is certainly not in the log.
     *
     * @param reason why
     * @param leader the leader's ID; 0 if this member knows no leader
     */
    record Refused(DropReason reason, long leader) implements MembershipResult {}

    /**
     * The leader refused the change because it does not fit the current configuration. It is
     * certainly not in the log.
     *
     * @param mayRetry whether the same change may succeed once an earlier one has ended
     * @param explanation the reason in words
     */
    record Invalid(boolean mayRetry, String explanation) implements MembershipResult {}

    /**
     * The change may come into force or not.
     *
     * @param cause why the result is unknown
     */
    record Unknown(UnknownCause cause) implements MembershipResult {}
}
