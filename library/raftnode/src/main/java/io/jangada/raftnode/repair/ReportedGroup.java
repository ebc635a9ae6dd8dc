// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AlreadyBegunException;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.HistoryId;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupStatus;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.state.SkippedEntries;
import io.jangada.raftnode.storage.GroupStorage;
import java.util.Set;

/**
 * A group as the host's reports see it: what this member tells its peers, and checks in their reports. Belongs to the node loop; any thread
 * may call the accessors.
 *
 * @param acknowledgements collects the promises of peers
 */
public record ReportedGroup(Group group, Inbox inbox, GroupStorage storage,
        Acknowledgements acknowledgements, FirstEntries firstEntries, OtherHistories otherHistories,
        GroupRepair repair) {

    public long id() {
        return group.id();
    }

    public Fence fence() {
        return repair.fence();
    }

    /** Decides whether this member may vote. */
    public VotingRight votingRight() {
        return repair.votingRight();
    }

    public GroupStatus status() {
        return group.status();
    }

    /** The history of this member's log. */
    public HistoryId history() {
        return group.history().id();
    }

    public SkippedEntries skipped() {
        return group.skipped();
    }

    /** See {@link Group#members}. */
    public Set<Long> members() {
        return group.members();
    }

    /** Whether {@code promise} was made in an earlier generation of the group. */
    boolean isOutdated(EntryId promise) {
        return !fence().isOwn(promise) && promise.term() < storage.durable().term();
    }

    /** Handles a leader that this member does not follow: it is on its own in the group, or their history IDs differ. Any thread. */
    public void rivalHeard(Member leader, boolean knewLostRun) {
        inbox.postQuietly(() -> {
            if (votingRight().isOnItsOwn()) {
                repair.rivalHeard(leader, knewLostRun);
            } else {
                otherHistories.leaderHeard(leader);
            }
        });
    }

    /**
     * Handles the claim of {@code peer} that the group has begun without this member. Stops the group if this member could found it again.
     * A member with a loss cannot, and may be a voter that the peer has not heard of.
     */
    public void begunWithout(long peer) {
        if (storage.durable().equals(Generations.BOOTSTRAP)
                && votingRight().state() != VotingRight.State.LOST_DATA) {
            inbox.fail(new AlreadyBegunException(group.memberId(), group.id(), peer));
        }
    }
}
