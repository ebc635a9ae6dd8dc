// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raft.model.Message;
import io.jangada.raftnode.Clock;
import io.jangada.simulation.Fault;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.LogLimits;
import io.jangada.simulation.internal.kit.Scenarios;
import io.jangada.simulation.internal.seed.Seeds;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a cluster without faults keeps its leader, however narrow its links and however slow
 * its state machines are. The first election may take several terms, so a leader counts once it has
 * led for an election timeout.
 *
 * <p>There is one exception. If a slow state machine lets the log reach its limit on the disk, the leader counts as one with a full disk,
 * and hands over (ADR 15).
 */
public final class SteadyLeader implements FurtherCheck {
    /** The faults that must not cause an election. */
    private static final Set<Fault> HARMLESS = EnumSet.of(Fault.DRIFT, Fault.REPLAY);

    private final Clock clock;
    private final boolean applies;
    /** Whether the hosts have several groups. Such groups may sleep, and then send no heartbeats. */
    private final boolean maySleep;
    private final boolean mayHandOver;
    private final long electionTimeoutNanos;
    /** For each member and term, the time at which its last heartbeat arrived. */
    private final Map<InTerm, Long> heard = new HashMap<>();
    private long leader;
    private long term;
    /** The last term whose leader has rightly handed over. */
    private long handedOverTerm;
    private long electedNanos;
    /** How long the leader had led when it sent its latest message. */
    private long ledNanos;

    public SteadyLeader(Scenario scenario, Clock clock) {
        this.clock = clock;
        applies = HARMLESS.containsAll(scenario.faults());
        maySleep = Seeds.hasQuietGroups(scenario.seed()) || Seeds.hasShards(scenario.seed());
        mayHandOver = LogLimits.of(scenario).isDiskSmall()
                && Seeds.hasSlowStateMachines(scenario.seed());
        electionTimeoutNanos = Scenarios.electionTimeout(scenario).toNanos();
    }

    @Override
    public void elected(long member, long newTerm) {
        if (applies && ledNanos > electionTimeoutNanos && term != handedOverTerm) {
            throw new BrokenPromise("no election without a fault", "member " + member
                    + " leads in term " + newTerm + " after member " + leader + " in term " + term);
        }
        leader = member;
        term = newTerm;
        electedNanos = clock.nanos();
        ledNanos = 0;
    }

    /**
     * Notes a hand-over, and checks that heartbeats arrive at most an election timeout apart. Appends do not count: they
     * may keep a follower from campaigning, but only by luck.
     */
    @Override
    public void arrived(Message message) {
        if (mayHandOver && message instanceof Message.TimeoutNow && message.term() == term) {
            handedOverTerm = term;
        }
        if (applies && !maySleep && message instanceof Message.Heartbeat beat) {
            Long before = heard.put(new InTerm(beat.to(), beat.term()), clock.nanos());
            if (beat.term() == term && before != null
                    && clock.nanos() - before > electionTimeoutNanos) {
                throw new BrokenPromise("heartbeats never wait behind data", "member " + beat.to()
                        + " has got none for " + (clock.nanos() - before) / 1_000_000 + " ms");
            }
        }
    }

    @Override
    public void leads(long inTerm) {
        if (inTerm == term) {
            ledNanos = clock.nanos() - electedNanos;
        }
    }
}
