// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace;

import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftMetrics;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.loops.Interrupts;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import jdk.jfr.FlightRecorder;

/**
 * Measures a host, for its {@link RaftMetrics} and for Flight Recorder. Thread-safe.
 *
 * @param metrics the application's metrics
 * @param clock measures durations
 */
public record Instruments(RaftMetrics metrics, Clock clock) {

    private static final Logger LOGGER = System.getLogger(Instruments.class.getName());

    /** The time when a measurement begins, in nanoseconds, for the methods below. */
    public long begin() {
        return clock.nanos();
    }

    private Duration since(long begunNanos) {
        return Duration.ofNanos(clock.nanos() - begunNanos);
    }

    /**
     * Whether Flight Recorder is in use. If a member touched the event classes without need, its
     * start would take a tenth longer.
     */
    private static boolean isRecorded() {
        return FlightRecorder.isInitialized();
    }

    private boolean isObserved() {
        return !metrics.equals(RaftMetrics.NONE) || isRecorded();
    }

    private void tell(Consumer<RaftMetrics> figure) {
        try {
            Interrupts.clearAfter(() -> figure.accept(metrics));
        } catch (RuntimeException failed) { // A failure of the metrics must not stop the member.
            LOGGER.log(Level.WARNING, "ignoring an exception from a RaftMetrics callback", failed);
        }
        if (isRecorded()) {
            figure.accept(FlightEvents.METRICS);
        }
    }

    /** Measures a proposal, if there are metrics or recordings. */
    public void proposed(long group, CompletableFuture<? extends ProposalResult<?>> future) {
        if (!isObserved()) {
            return;
        }
        long begunNanos = begin();
        CompletableFuture<?> _ = future.thenAccept(result -> {
            Duration latency = since(begunNanos);
            tell(told -> told.proposalEnded(group, end(result), latency));
        });
    }

    private static RaftMetrics.ProposalEnd end(ProposalResult<?> result) {
        return switch (result) {
            case ProposalResult.Applied<?> _ -> RaftMetrics.ProposalEnd.APPLIED;
            case ProposalResult.Refused<?> _ -> RaftMetrics.ProposalEnd.REFUSED;
            case ProposalResult.Unknown<?> _ -> RaftMetrics.ProposalEnd.UNKNOWN;
        };
    }

    /** Reports that {@code bytes} were written to the log and forced since {@code begunNanos}. */
    public void walForced(long begunNanos, long bytes) {
        if (!isObserved()) {
            return;
        }
        Duration duration = since(begunNanos);
        tell(told -> {
            Interrupts.clearAfter(() -> told.walForced(duration));
            told.walWritten(bytes);
        });
    }

    /** Reports that {@code group} has dropped or rewritten a message of a peer. */
    public void messageFiltered(long group, String reason) {
        tell(told -> told.messageFiltered(group, reason));
    }

    /** An observer of {@code group} that reports events to the metrics. */
    public RaftObserver observer(long group) {
        return new RaftObserver() {
            @Override
            public void leaderChanged(long leader, long term) {
                tell(told -> told.leaderChanged(group, leader, term));
            }

            @Override
            public void snapshotTaken(AppliedState at) {
                tell(told -> told.snapshotTaken(group, at.index()));
            }

            @Override
            public void snapshotFailed(Throwable failure) {
                tell(told -> told.snapshotFailed(group));
            }

            @Override
            public void restored(AppliedState at) {
                tell(told -> told.snapshotInstalled(group, at.index()));
            }
        };
    }
}
