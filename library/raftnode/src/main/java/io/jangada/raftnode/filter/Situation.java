// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.filter;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.repair.Fence;
import io.jangada.raftnode.repair.PeerLog;
import java.util.Set;

/**
 * All that the {@link MessageFilter} knows of a group and of a message's sender. Immutable: the creator gives up {@code facts}, because
 * a copy for each message would cost time.
 *
 * @param terms the terms of this member's generation
 * @param last the end of this member's log
 * @param commit this member's commit index
 */
public record Situation(Fence.Terms terms, AppliedMembership members, EntryId last, long commit,
        PeerLog senderLog, Set<Fact> facts) {

    /** Something that holds for this member, or for the sender. */
    public enum Fact {
        /** The group has stopped on this member. */
        STOPPED,
        /** This member is the only voter, or was left behind. */
        ON_ITS_OWN,
        /** This member has lost data, and has not given up its old log yet. */
        HAS_OLD_LOG,
        /** That log or the state has data, which may be the last copy. */
        KEEPS_DATA,
        /** This member has given up its log for a repair, and its state machine still has the old state. */
        AWAITS_SNAPSHOT,
        /** A leader's snapshot has confirmed this member's list of founders. */
        LIST_CONFIRMED,
        /** Too many entries wait for this host's disk. */
        BACKLOGGED,
        /** This member leads, and disks are full. */
        REFUSES_COMMANDS,
        /** This member does not accept the sender's run. */
        SENDER_REFUSED,
        /** The sender's log has another history ID. */
        SENDER_OF_OTHER_HISTORY,
        /** This member's history ID counts, and the sender has not shown that its log continues that history. */
        SENDER_HISTORY_UNPROVEN,
        /** The sender has not reported yet, or names a run that this directory lacks. */
        SENDER_MAY_PROVE_LOSS,
        /** The sender has checked this member for lost data. */
        SENDER_ANSWERED,
        /** The sender's answer has named this member's list of founders. */
        SENDER_CONFIRMS_LIST,
        /** The sender's answer has named other voters, or none although this member has asked twice. */
        SENDER_DENIES_LIST,
        /** The sender or a running voter has founded the group with other members. Neither this member nor the sender has a commit. */
        LIST_DISPUTED
    }

    boolean has(Fact fact) {
        return facts.contains(fact);
    }
}
