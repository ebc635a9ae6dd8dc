// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raftnode.protocol.internal.Electorate;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.Inbox;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a log without entries may take a leader's entries. Such a log has its members from the configuration, and its first index
 * matches the leader's whatever that list says. So the member asks for a snapshot, which has the true members, if it has lost data or a
 * peer has other or later members. Thread-safe: two flags that only rise.
 */
public final class FirstEntries {
    private final Group group;
    private final Inbox inbox;
    private final VotingRight right;
    /** Written by the node loop, read by the network's threads. */
    private volatile boolean isDisputed;
    /** Written and read by the network's threads. */
    private volatile boolean isConfirmed;

    public FirstEntries(Group group, Inbox inbox, VotingRight right) {
        this.group = group;
        this.inbox = inbox;
        this.right = right;
    }

    /** Takes the voters from a peer's answer, before that answer counts. Voters from before the beginning of the log are an earlier generation's. */
    void peerNames(Electorate voters) {
        if (group.status().membership().isKnown()
                && voters.index() >= group.status().electorate().index()
                && !voters.equals(group.status().electorate())) {
            isDisputed = true;
        }
    }

    /** Returns {@code append}, which continues a log without entries, as the core must get it; null if the leader must send it again. */
    public @Nullable Message admit(Message.AppendRequest append) {
        boolean hasAnswer = right.hasAnswerOf(append.from());
        if (!isConfirmed && (isDisputed || right.state() == VotingRight.State.LOST_DATA)) {
            // The core refuses this, since no leader has the first term. The leader has no earlier entry to try, and sends a snapshot.
            return new Message.AppendRequest(append.from(), append.to(), append.term(),
                    new EntryId(append.term(), append.previous().index()), List.of(),
                    append.commit());
        }
        return hasAnswer || isConfirmed ? append : null;
    }

    /** Takes a leader's snapshot that has no entries either. If the log already ends there, the core ignores it, so the members must be equal. */
    public void offered(Snapshot snapshot, EntryId last) {
        if (!snapshot.id().equals(last) || !group.status().membership().isKnown()
                || snapshot.confState().isEquivalentTo(group.status().confState())) {
            isConfirmed = true;
            return;
        }
        inbox.fail(new IllegalStateException(("group %s has begun with the voters %s, but this"
                + " member's configuration names %s: destroy the group on this host, and start it"
                + " with GroupStart.JOIN and an empty state").formatted(group.id(),
                        snapshot.confState().voters(), group.status().confState().voters())));
    }
}
