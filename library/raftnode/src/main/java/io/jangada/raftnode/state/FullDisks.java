// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.DropReason;
import io.jangada.raft.LocalEvent;
import io.jangada.raftnode.peers.PeerHealth;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides how a {@link Group} works while disks are full. If the members with room can commit without the others, one of them leads, and
 * the others get no entries: they keep their remaining room for votes. Otherwise the leader refuses commands, and sends its log to all
 * members.
 */
final class FullDisks {
    private final long memberId;
    private final PeerHealth health;
    /** The members that get no entries. */
    private Set<Long> spared = Set.of();
    /** The membership in which the core heard of them. It forgets a member that leaves, even if that one returns at once. */
    private long sparedIndex;

    FullDisks(long memberId, PeerHealth health) {
        this.memberId = memberId;
        this.health = health;
    }

    /** Returns why this member, which does not lead, refuses commands; null if it accepts them. */
    @Nullable
    DropReason follow(boolean isOwnFull) {
        spared = Set.of();
        return isOwnFull ? DropReason.DISK_FULL : null;
    }

    /** Returns why this leader refuses commands; null if it accepts them. */
    @Nullable
    DropReason lead(boolean isOwnFull, AppliedMembership membership, List<GroupEffect> effects) {
        Set<Long> full = AppliedMembership.ids(membership.confState());
        full.removeIf(member -> member == memberId ? !isOwnFull : !health.isDiskFull(member));
        boolean canCommit = full.isEmpty()
                || membership.isMajority(voter -> !full.contains(voter) && health.counts(voter));
        full.remove(memberId);
        spare(canCommit ? full : Set.of(), membership.index(), effects);
        if (!canCommit) {
            return DropReason.DISK_FULL;
        }
        if (isOwnFull) {
            effects.add(new GroupEffect.GiveUpLeadership());
            return DropReason.TRANSFER_IN_PROGRESS;
        }
        return null;
    }

    private void spare(Set<Long> now, long index, List<GroupEffect> effects) {
        for (long peer : spared) {
            if (!now.contains(peer)) {
                effects.add(new GroupEffect.StepCore(new LocalEvent.PeerFull(peer, false)));
            }
        }
        for (long peer : now) {
            if (!spared.contains(peer) || index != sparedIndex) {
                effects.add(new GroupEffect.StepCore(new LocalEvent.PeerFull(peer, true)));
            }
        }
        spared = now;
        sparedIndex = index;
    }
}
