// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.DropReason;
import io.jangada.raft.LocalEvent;
import io.jangada.raft.node.Node;
import io.jangada.raftnode.peers.PeerHealth;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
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
    private Set<Long> toSpare = Set.of();
    /** Those that the core knows of. */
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
        toSpare = Set.of();
        spared = Set.of();
        return isOwnFull ? DropReason.DISK_FULL : null;
    }

    /** Returns why this leader refuses commands; null if it accepts them. {@code TRANSFER_IN_PROGRESS} means that it must hand over. */
    @Nullable
    DropReason lead(boolean isOwnFull, AppliedMembership membership) {
        Set<Long> full = AppliedMembership.ids(membership.confState());
        full.removeIf(member -> member == memberId ? !isOwnFull : !health.isDiskFull(member));
        boolean canCommit = full.isEmpty()
                || membership.isMajority(voter -> !full.contains(voter) && health.counts(voter));
        full.remove(memberId);
        toSpare = canCommit ? full : Set.of();
        if (!canCommit) {
            return DropReason.DISK_FULL;
        }
        return isOwnFull ? DropReason.TRANSFER_IN_PROGRESS : null;
    }

    /** Tells the core which members get no entries, in the membership of {@code index}. */
    void tellCore(Node node, long index) {
        for (long peer : spared) {
            if (!toSpare.contains(peer)) {
                node.step(new LocalEvent.PeerFull(peer, false));
            }
        }
        for (long peer : toSpare) {
            if (!spared.contains(peer) || index != sparedIndex) {
                node.step(new LocalEvent.PeerFull(peer, true));
            }
        }
        spared = toSpare;
        sparedIndex = index;
    }
}
