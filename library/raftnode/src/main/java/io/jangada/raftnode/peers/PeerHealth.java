// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import io.jangada.raft.Status;
import io.jangada.raft.tracker.Progress;
import io.jangada.raftnode.protocol.internal.PeerMessage.Introduction;
import io.jangada.raftnode.protocol.internal.Row;
import java.time.Duration;
import java.util.function.LongPredicate;

/**
 * Judges the members of one group. Sleep, elections, hand-overs, changes of membership and the log all ask here. Each of these answers
 * includes the one above it:
 *
 * <pre>
 * runsGroup     the member's host is alive and runs the group, as far as hosts tell each other that
 * isReachable   the network is connected to it
 * counts        it has not lost data, and its disk does not hang
 * canServe      its disk has room, and its state machine makes progress
 * </pre>
 *
 * <p>Belongs to the node loop.
 *
 * @param isIntact whether a peer has checked that it lost no data, or has recovered
 */
public record PeerHealth(long group, Peers peers, Heartbeats heartbeats, LongPredicate isIntact) {
    /** A peer whose last introduction is older does not count as keeping up. */
    private static final long AGE_NANOS_MAX = Duration.ofSeconds(2).toNanos();

    /** A change of this answer wakes the group. The other answers may change in its sleep. */
    public boolean runsGroup(long member) {
        return isSelf(member) || !heartbeats.row(member, group).isAbsent();
    }

    public boolean isReachable(long member) {
        return isSelf(member) || (runsGroup(member) && peers.isConnected(member));
    }

    /** Whether a quorum can rely on the member. For this member, the caller checks the right to vote. */
    public boolean counts(long member) {
        return isReachable(member) && (isSelf(member) || isIntact.test(member))
                && !peers.stalls(member).disk();
    }

    /** Whether the member could lead. For this member, the caller checks the room on the disk. */
    public boolean canServe(long member) {
        return counts(member) && !isDiskFull(member) && applies(member);
    }

    /** Whether the member's state machine makes progress, as its host last reported. */
    public boolean applies(long member) {
        return !peers.stalls(member).holdsUp(group);
    }

    /**
     * Whether the member {@link #counts}, and follows this leader. The core's own flag is not enough: it stands still in a sleeping group.
     * Without heartbeats between the hosts, the answer is false for a moment in each election timeout, when the core counts anew.
     */
    public boolean isActive(long member, Status leader) {
        return counts(member) && isHeard(member, leader);
    }

    /** Like {@link #isActive}, but the member may have lost data, and its disk may hang. */
    public boolean isHeard(long member, Status leader) {
        Progress progress = leader.progress().get(member);
        return progress != null && isReachable(member)
                && (isSelf(member) || progress.isRecentActive()
                        || heartbeats.row(member, group)
                                .equals(Row.follows(leader.basic().hardState().term())));
    }

    /** Whether {@code peer} last said that its disk is full. */
    public boolean isDiskFull(long peer) {
        Introduction last = peers.introduction(peer);
        return last != null && last.fullDisks().mayContain(group);
    }

    /** Whether {@code peer} has recently said that none of its state machines lags. */
    public boolean keepsUp(long peer) {
        Introduction last = peers.introduction(peer);
        return last != null && last.keepsUp() && peers.introductionAgeNanos(peer) <= AGE_NANOS_MAX;
    }

    /** Whether {@code peer} last said that it is lazy in all its groups. */
    public boolean isLazy(long peer) {
        Introduction last = peers.introduction(peer);
        return last != null && last.isLazy();
    }

    private boolean isSelf(long member) {
        return member == peers.memberId();
    }
}
