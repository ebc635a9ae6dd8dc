// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.timers;

import io.jangada.raft.BasicStatus;
import io.jangada.raftnode.loops.RunningClock;
import io.jangada.raftnode.peers.Heartbeats;
import io.jangada.raftnode.protocol.internal.Row;
import io.jangada.raftnode.state.Group;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Counts the time in which one leader could have answered a command. A client that renews a lock must not lose it because the group was
 * unable to take the renewal. So this clock stands still
 *
 * <ul>
 * <li>while the process is paused, because it reads the {@link RunningClock};
 * <li>once a quorum has been silent for half an election timeout;
 * <li>once an entry has waited that long to be committed and applied, as when disks hang, or during a long save. The clock then follows the
 *     newest entry, so a steady delay only slows it down;
 * <li>while the leader refuses commands because of full disks.
 * </ul>
 *
 * <p>The leader notices an outage a little late, and its clients notice the end late. So after a pause, a silence or an election, the clock
 * waits for one more election timeout. It does not wait after slow entries, or a slow disk could stop it for good.
 *
 * <p>Belongs to the node loop.
 */
final class LeaderClock {
    private final Group group;
    private final RunningClock clock;
    private final Heartbeats heartbeats;
    private final long term;
    private final long beginNanos;
    private final long tickNanos;
    private final long timeoutNanos;
    private final long patienceNanos;
    /** By peer, when its last message of this term arrived. */
    private final Map<Long, Long> heardNanos = new HashMap<>();
    private long sampledNanos;
    private long judgedNanos;
    private long resumeNanos;
    private long pauseCount;
    /** The last entry at {@link #awaitedNanos}. */
    private long awaitedIndex;
    private long awaitedNanos;
    private boolean isServing = true;
    private long countedNanos;

    /** @param followsElection false if the group has only now begun to use its time, so that no client is recovering from a failover */
    LeaderClock(Group group, RunningClock clock, Heartbeats heartbeats, boolean followsElection) {
        this.group = group;
        this.clock = clock;
        this.heartbeats = heartbeats;
        term = group.core().term();
        tickNanos = group.config().tick().toNanos();
        timeoutNanos = tickNanos * group.config().electionTimeoutTicks();
        patienceNanos = Math.max(timeoutNanos / 2, 2 * tickNanos * group.config().heartbeatTicks());
        beginNanos = clock.nanos();
        pauseCount = clock.pauseCount();
        sampledNanos = beginNanos;
        judgedNanos = beginNanos;
        awaitedNanos = beginNanos;
        resumeNanos = followsElection ? beginNanos + timeoutNanos : beginNanos;
    }

    long term() {
        return term;
    }

    void heard(long peer) {
        heardNanos.put(peer, clock.nanos());
    }

    /** Counts the time since the last call, unless the leader is in an outage now. An awake leader must call it at each tick. */
    void sample() {
        long nowNanos = clock.nanos();
        if (nowNanos - judgedNanos >= tickNanos / 2) {
            judge(nowNanos);
        }
        if (isServing) {
            countedNanos += countableNanos(nowNanos);
        }
        sampledNanos = nowNanos;
    }

    private long countableNanos(long untilNanos) {
        return Math.max(0, untilNanos - Math.max(sampledNanos, resumeNanos));
    }

    private void judge(long nowNanos) {
        judgedNanos = nowNanos;
        BasicStatus status = group.core().basicStatus();
        if (status.applied() >= awaitedIndex) {
            awaitedIndex = status.last().index();
            awaitedNanos = nowNanos;
        }
        boolean hasQuorum = group.status().isMajority(member -> isHeard(member, nowNanos));
        boolean hasPaused = pauseCount != clock.pauseCount();
        pauseCount = clock.pauseCount();
        isServing = hasQuorum && nowNanos - awaitedNanos <= patienceNanos
                && group.status().refusal().isEmpty();
        if (isServing && hasPaused) { // A sleeping leader may have run for long since its last sample.
            countedNanos += countableNanos(nowNanos - clock.pauseNanosMax());
        }
        if (!hasQuorum || hasPaused) {
            resumeNanos = nowNanos + timeoutNanos;
        }
    }

    /* A sleeping follower sends no messages, but its host says that it follows. */
    private boolean isHeard(long member, long nowNanos) {
        return member == group.memberId()
                || nowNanos - heardNanos.getOrDefault(member, beginNanos) <= patienceNanos
                || (heartbeats.row(member, group.id()).equals(Row.follows(term))
                        && heartbeats.silentNanos(member) <= patienceNanos);
    }

    /** The time until the clock will have counted {@code nanos}, if all goes well; 0 if it has. */
    long nanosUntil(long nanos) {
        if (countedNanos >= nanos) {
            return 0;
        }
        return Math.max(nanos - countedNanos, isServing ? resumeNanos - sampledNanos : tickNanos);
    }

    /** For how long this member has led with a started clock. */
    long tenureNanos() {
        return sampledNanos - beginNanos;
    }

    /** Returns the whole milliseconds that the clock has counted, and keeps only the rest. */
    long takeMillis() {
        long millis = TimeUnit.NANOSECONDS.toMillis(countedNanos);
        countedNanos -= TimeUnit.MILLISECONDS.toNanos(millis);
        return millis;
    }
}
