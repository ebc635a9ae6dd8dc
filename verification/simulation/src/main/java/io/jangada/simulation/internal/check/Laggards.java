// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raft.model.Message;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.RaftStatus;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.Configurations;
import io.jangada.simulation.internal.kit.LogLimits;
import io.jangada.simulation.internal.kit.Scenarios;
import io.jangada.simulation.internal.seed.Seeds;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that lagging members catch up whenever they can, even while clients write (ADR 15). A
 * leader must keep the entries that such a member needs next, and the member must make progress if
 * nothing is in its way.
 */
public final class Laggards implements FurtherCheck {
    /**
     * How long a member may make no progress. This exceeds the time that a leader waits before it
     * offers a snapshot again.
     */
    private static final long STALL_NANOS = Duration.ofSeconds(12).toNanos();
    /**
     * How long a leader must keep its log for a member that makes no progress. The leader gives up
     * after five minutes, but its clock may run fast.
     */
    private static final long PATIENCE_NANOS = Duration.ofMinutes(4).toNanos();

    /**
     * The snapshots that the leader of a term has offered one member, and that member's
     * acknowledgements.
     */
    private static final class Way {
        /** The index of the last snapshot, until the member acknowledges it. */
        private long offered;
        private int wastedCount;
        /**
         * Whether the member could, at some point, have caught up from the leader's log without a
         * snapshot.
         */
        private boolean wasInLog;
        private long acknowledged;
        private long heardNanos;
    }

    /** The last and applied index of a process, unchanged since {@code nanos}. */
    private record Stand(RunningMember process, long term, long last, long applied, long nanos) {}

    private final Clock clock;
    private final MemberView view;
    private final LogLimits limits;
    private final boolean isLong;
    private final boolean isMild;
    private final Map<InTerm, Way> ways = new HashMap<>();
    private final Map<Long, Stand> stands = new HashMap<>();

    public Laggards(Scenario scenario, Clock clock, MemberView view) {
        this.clock = clock;
        this.view = view;
        limits = LogLimits.of(scenario);
        isLong = scenario.options().catchUpEntries() >= Seeds.LONG_LOG_ENTRIES;
        isMild = Scenarios.isMild(scenario);
    }

    /**
     * If {@code message} offers a snapshot, checks that the leader has not compacted entries that
     * it should have kept.
     */
    @Override
    public void sent(Message message) {
        if (message instanceof Message.InstallSnapshot offer
                && mustKeepLog(offer.from(), offer.to())) {
            Way way = way(offer.to(), offer.term());
            long index = offer.snapshot().index();
            if (isLong && way.wasInLog && index > Math.max(way.offered, way.acknowledged)
                    && firstIndex(offer.from(), offer.term()) > way.acknowledged + 1
                    && clock.nanos() - way.heardNanos < PATIENCE_NANOS) {
                throw violation(offer.to(), "had entry " + way.acknowledged
                        + ", and needs a snapshot because its leader has cut the log");
            }
            way.offered = index;
        }
    }

    /**
     * If {@code message} acknowledges a snapshot, checks that the member can continue from the
     * leader's log.
     */
    @Override
    public void arrived(Message message) {
        if (!(message instanceof Message.AppendResponse answer)
                || !mustKeepLog(answer.to(), answer.from())) {
            return;
        }
        Way way = way(answer.from(), answer.term());
        long firstIndex = firstIndex(answer.to(), answer.term());
        if (answer.index() <= way.acknowledged || firstIndex == 0) {
            return;
        }
        way.acknowledged = answer.index();
        way.heardNanos = clock.nanos();
        boolean isInLog = firstIndex <= answer.index() + 1;
        way.wasInLog |= isInLog;
        if (way.offered > 0 && answer.index() >= way.offered) {
            way.offered = 0;
            // Allow one wasted snapshot: a late answer may cross the next offer.
            if (!isInLog && ++way.wastedCount > 1) {
                throw violation(answer.from(), "gets one snapshot after the other; after that at "
                        + answer.index() + ", its leader's log begins at " + firstIndex);
            }
        }
    }

    /** Records that {@code member} no longer has the entries that it has acknowledged. */
    @Override
    public void forgot(long member) {
        ways.keySet().removeIf(by -> by.member() == member);
    }

    private boolean mustKeepLog(long leader, long member) {
        return !limits.isDiskSmall() && !view.hadDiskFault(leader) && !view.hadDiskFault(member);
    }

    /** The first index of the log of {@code leader}; 0 if it no longer leads in {@code term}. */
    private long firstIndex(long leader, long term) {
        return view.status(leader).filter(status -> status.isLeader() && status.term() == term)
                .map(RaftStatus::firstIndex).orElse(0L);
    }

    private Way way(long member, long term) {
        return ways.computeIfAbsent(new InTerm(member, term), _ -> new Way());
    }

    /**
     * Checks that {@code process} stores or applies more, if it lacks something that {@code leader}
     * has committed.
     *
     * @param isQueued whether messages between the two wait for their link
     */
    public void look(RunningMember process, RunningMember leader, boolean isQueued) {
        if (!isMild) {
            return;
        }
        RaftStatus leads = leader.node().status();
        RaftStatus own = process.node().status();
        Stand before = stands.get(process.id());
        boolean stalls = before != null && before.equals(
                new Stand(process, leads.term(), own.last().index(), own.applied(), before.nanos()))
                && own.applied() < leads.commit()
                && Configurations.isIn(leads.confState(), process.id())
                && !isQueued && !process.loops().isHeldUp() && !leader.loops().isHeldUp();
        if (before == null || !stalls) {
            stands.put(process.id(), new Stand(process, leads.term(), own.last().index(),
                    own.applied(), clock.nanos()));
        } else if (clock.nanos() - before.nanos() > STALL_NANOS) {
            throw violation(process.id(),
                    "makes no progress towards " + leads.commit() + ": " + own);
        }
    }

    private static BrokenPromise violation(long member, String what) {
        return new BrokenPromise("every member that can catch up does",
                "member " + member + " " + what);
    }
}
