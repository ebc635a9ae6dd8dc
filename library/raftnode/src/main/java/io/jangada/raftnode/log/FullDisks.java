// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.log;

import io.jangada.raft.DropReason;
import io.jangada.raft.LocalEvent;
import io.jangada.raftnode.gossip.PeerDisks;
import io.jangada.raftnode.group.GroupParts;
import io.jangada.raftnode.leadership.HandOver;
import io.jangada.raftnode.membership.Electorate;
import io.jangada.raftnode.membership.Standing;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides how a group works while disks are full. The members tell each other about their disks:
 * see {@link PeerDisks}.
 *
 * <p>If the members with room can commit without the others, one of them leads, and the others get
 * no entries: they keep their remaining room for votes. Otherwise the leader refuses commands, and
 * sends its log to all members.
 *
 * <p>Belongs to the node loop.
 */
public final class FullDisks {
    private final GroupParts parts;
    private final Standing standing;
    private final HandOver handOver;
    private final Consumer<LocalEvent> core;
    private final LongPredicate isFull;
    private final Runnable changed;
    /** The members that get no entries. */
    private Set<Long> spared = Set.of();
    /** The membership in which the core heard of them. It forgets a member that leaves, even if that one returns at once. */
    private @Nullable Electorate sparedIn;

    /**
     * For one group.
     *
     * @param isFull whether a peer has reported that its disk is full
     * @param changed tells the peers that this member's disk has become full, or has room again
     */
    public FullDisks(GroupParts parts, HandOver handOver, Consumer<LocalEvent> core,
            LongPredicate isFull, Runnable changed) {
        this.parts = parts;
        this.standing = parts.standing();
        this.handOver = handOver;
        this.core = core;
        this.isFull = isFull;
        this.changed = changed;
    }

    /** Records whether the log's disk is full. */
    void logFull(boolean full) {
        standing.logFull(full);
        changed.run();
        look();
    }

    /** Records whether the state's disk is full. */
    public void stateFull(boolean full) {
        standing.stateFull(full);
        changed.run();
        look();
    }

    /** Records whether entries that wait for the state machine have used up the log's share of the disk. That counts as a full disk. */
    void backlogFull(boolean full) {
        if (standing.backlogFull(full)) {
            changed.run();
        }
    }

    /** Decides again. Called at each tick, and when the leader has changed. */
    public void look() {
        boolean isOwnFull = standing.isOwnDiskFull();
        if (standing.leader() != parts.memberId()) {
            spared = Set.of();
            refuse(isOwnFull ? DropReason.DISK_FULL : null);
            return;
        }
        Set<Long> full = parts.members();
        full.removeIf(member -> !isFull(member));
        boolean canCommit = full.isEmpty()
                || standing.isMajority(voter -> !isFull(voter) && isThere(voter));
        Set<Long> peers = new TreeSet<>(full);
        peers.remove(parts.memberId());
        spare(canCommit ? peers : Set.of());
        if (!canCommit) {
            refuse(DropReason.DISK_FULL);
        } else if (isOwnFull) {
            refuse(DropReason.TRANSFER_IN_PROGRESS);
            handOver.toOneWithRoom();
        } else {
            refuse(null);
        }
    }

    private void refuse(@Nullable DropReason reason) {
        standing.refusal(Optional.ofNullable(reason));
    }

    private boolean isFull(long member) {
        return member == parts.memberId()
                ? standing.isOwnDiskFull()
                : isFull.test(member);
    }

    private boolean isThere(long member) {
        return member == parts.memberId()
                || parts.host().network().isConnected(member);
    }

    /** Whether no decision depends on the connections, which this class only checks at ticks. */
    public boolean isIdle() {
        return standing.leader() != parts.memberId() || standing.refusal().isEmpty();
    }

    private void spare(Set<Long> now) {
        for (long peer : spared) {
            if (!now.contains(peer)) {
                core.accept(new LocalEvent.PeerFull(peer, false));
            }
        }
        for (long peer : now) {
            if (!spared.contains(peer) || !standing.electorate().equals(sparedIn)) {
                core.accept(new LocalEvent.PeerFull(peer, true));
            }
        }
        spared = now;
        sparedIn = standing.electorate();
    }
}
