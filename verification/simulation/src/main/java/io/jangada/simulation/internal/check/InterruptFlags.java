// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raft.RoleName;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.RaftMetrics;
import io.jangada.raftnode.RaftObserver;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.seed.Chance;
import java.time.Duration;
import java.util.Optional;

/**
 * Imitates application code that leaves its thread's interrupt flag set, for one seed in three.
 * Checks that no other code finds the flag set: the disk, the network, a client's callback, or the
 * next state machine, observer or metric. All event loops share the thread of the run, which is a
 * {@code SharedThread}.
 */
public final class InterruptFlags {
    private static final int ONE_IN = 4;

    private final Invariants invariants;
    private final RarePoints marks;
    private final Chance chance;
    private final boolean leaves;

    public InterruptFlags(Scenario scenario, Invariants invariants, RarePoints marks) {
        this.invariants = invariants;
        this.marks = marks;
        chance = Chance.of(scenario.seed(), "interrupts");
        leaves = chance.once(3);
    }

    /** Sets the flag now and then. Application code calls this last. */
    public void maybeLeave() {
        if (leaves && chance.once(ONE_IN)) {
            marks.see(RarePoints.Point.INTERRUPT_FLAG_LEFT);
            Thread.currentThread().interrupt();
        }
    }

    /** Checks that the flag is clear when {@code code} begins to run. */
    public void check(String code) {
        if (Thread.interrupted()) {
            throw invariants.broken("an interrupt flag does not spread",
                    code + " finds the flag that other code has left");
        }
    }

    /** Metrics that check the flag, and may leave it set. Other seeds keep the server's metrics. */
    public Optional<RaftMetrics> metrics() {
        return !leaves ? Optional.empty() : Optional.of(new RaftMetrics() {
            @Override
            public void proposalEnded(long group, ProposalEnd end, Duration latency) {
                call("a metric");
            }

            @Override
            public void walForced(Duration duration) {
                call("a metric");
            }

            @Override
            public void walWritten(long bytes) {
                call("a metric");
            }
        });
    }

    /** An observer that checks the flag, and may leave it set. */
    public RaftObserver observer() {
        return new RaftObserver() {
            @Override
            public void leaderChanged(long leader, long term) {
                call("an observer");
            }

            @Override
            public void roleChanged(RoleName role, long term) {
                call("an observer");
            }

            @Override
            public void snapshotTaken(AppliedState at) {
                call("an observer");
            }
        };
    }

    private void call(String code) {
        check(code);
        maybeLeave();
    }
}
