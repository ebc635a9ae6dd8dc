// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.internal;

import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.membership.Standing;
import io.jangada.raftnode.recovery.GroupReader;
import io.jangada.raftnode.recovery.VotingGroup;
import io.jangada.raftnode.recovery.VotingRight;
import io.jangada.raftnode.trace.internal.Inside;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The faults and the internal state of a running group, which its status does not show. This class
 * only reads data that the group keeps anyway. Thread-safe; never blocks.
 */
public final class GroupCondition {
    private final VotingGroup group;
    private final Standing standing;
    private final Supplier<CompletableFuture<Inside>> insides;

    private GroupCondition(VotingGroup group, Supplier<CompletableFuture<Inside>> insides) {
        this.insides = insides;
        this.group = group;
        this.standing = group.parts().standing();
    }

    /** The condition of a group; {@code addObserver} is that method of its {@code RaftNode}. */
    public static GroupCondition of(Consumer<RaftObserver> addObserver) {
        List<GroupCondition> read = new ArrayList<>();
        GroupReader reader = (group, insides) -> read.add(new GroupCondition(group, insides));
        addObserver.accept(reader);
        return read.getFirst();
    }

    /**
     * The group's current internal state, even if it has stopped. The node loop completes the
     * future. Unless the host is tracing, the result has no Readys, messages or elections.
     */
    public CompletableFuture<Inside> inside() {
        return insides.get();
    }

    /** Whether the log or the state waits for room on the disk. */
    public boolean lacksRoom() {
        return standing.lacksRoom();
    }

    /** Whether entries that wait for the state machine have used up the log's share of the disk. */
    public boolean isBacklogFull() {
        return standing.isBacklogFull();
    }

    /** The duration of the log's current force so far; 0 if there is none. */
    public long forcingNanos() {
        return group.parts().host().writer().forcingNanos();
    }

    /** Whether this member is lazy: see {@link LazyGroup}. */
    public boolean isLazy() {
        return group.parts().laziness().isLazy();
    }

    /** Whether this member has lost data, and waits for its repair. */
    public boolean hasLostData() {
        return group.votingRight().state() == VotingRight.State.LOST_DATA;
    }

    /** Whether this member began the group anew and alone, although the group has other members. */
    public boolean isLeftBehind() {
        return group.votingRight().state() == VotingRight.State.LEFT_BEHIND;
    }

    /** Whether too many voters have lost data for an election. */
    public boolean isUnelectable() {
        return group.rejoin().isStuck();
    }

    /**
     * Whether this member, leading alone, has heard the leader of another group of its number since its start. It refuses that leader soon
     * afterwards, so silence does not show that the other group has ended.
     */
    public boolean hasHeardRival() {
        return standing.hasHeardRival();
    }

    /** When this member last failed to read old entries; by the host's clock. */
    public OptionalLong unreadableNanos() {
        return standing.unreadableNanos();
    }
}
