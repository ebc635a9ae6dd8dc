// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.ConfState;

/** The result of a call to {@link Membership}. */
public sealed interface ChangeResult {

    /**
     * The change is in force, and the group has left any joint configuration.
     *
     * @param confState the membership that this member has applied; the leader's, if this member has forwarded the call
     */
    record Done(ConfState confState) implements ChangeResult {}

    /**
     * The change was not made, and this call will not make it later. The steps before stay in
     * force: for example, a member that should become a voter may now be a learner.
     *
     * @param reason why
     * @param leader the leader's ID; 0 if this member knows no leader
     * @param explanation the reason in words, with numbers
     */
    record Refused(ChangeRefusal reason, long leader, String explanation)
            implements
                ChangeResult {}

    /**
     * The change may come into force or not; {@link RaftStatus#confState} shows it later.
     *
     * @param cause why the result is unknown
     * @param leader the leader's ID; 0 if this member knows no leader
     */
    record Unknown(UnknownCause cause, long leader) implements ChangeResult {}
}
