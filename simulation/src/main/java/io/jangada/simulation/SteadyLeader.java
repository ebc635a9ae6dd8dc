// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.raftnode.Clock;
import java.util.EnumSet;
import java.util.Set;

/**
 * Checks that a cluster without faults keeps its leader, however narrow its links and however slow
 * its state machines are. The first election may take several terms, so a leader counts once it has
 * led for an election timeout.
 */
final class SteadyLeader {
    /** The faults that are no reason for an election. */
    private static final Set<Fault> HARMLESS = EnumSet.of(Fault.DRIFT, Fault.REPLAY);

    private final Clock clock;
    private final boolean applies;
    private final long electionTimeoutNanos;
    private long leader;
    private long term;
    private long electedNanos;
    /** How long the leader had led when it sent its latest message. */
    private long ledNanos;

    SteadyLeader(Scenario scenario, Clock clock) {
        this.clock = clock;
        applies = HARMLESS.containsAll(scenario.faults());
        electionTimeoutNanos = scenario.electionTimeout().toNanos();
    }

    /** {@code member} sends its first message as the leader of {@code newTerm}. */
    void elected(long member, long newTerm) {
        if (applies && ledNanos > electionTimeoutNanos) {
            throw new Violation("no election without a fault", "member " + member
                    + " leads in term " + newTerm + " after member " + leader + " in term " + term);
        }
        leader = member;
        term = newTerm;
        electedNanos = clock.nanos();
        ledNanos = 0;
    }

    /** The leader of {@code inTerm} sends a message. */
    void leads(long inTerm) {
        if (inTerm == term) {
            ledNanos = clock.nanos() - electedNanos;
        }
    }
}
