// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.admission;

import io.jangada.raftnode.EventLoop;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** The calls that a member may have to end later: all streams, and the calls that wait in a queue. Thread-safe: a lock is held for moments. */
public final class OpenStreams {
    private static final int TIMEOUTS_WITHOUT_LEADER_MAX = 3;

    private final Set<AdmittedCall<?, ?>> open = new LinkedHashSet<>();
    /** Written by the thread that stops the member; read by the threads of the calls. */
    private volatile boolean isDraining;

    synchronized void add(AdmittedCall<?, ?> call) {
        open.add(call);
    }

    synchronized void remove(AdmittedCall<?, ?> call) {
        open.remove(call);
    }

    synchronized List<AdmittedCall<?, ?>> all() {
        return List.copyOf(open);
    }

    /** The number of calls in the set. */
    public synchronized int size() {
        return open.size();
    }

    /** Tells the calls that wait in a queue, and all later ones, that the member begins a clean stop. */
    public void drain() {
        isDraining = true;
        all().forEach(AdmittedCall::drain);
    }

    boolean isDraining() {
        return isDraining;
    }

    /** Ends the calls that the member no longer serves in its present state. */
    public void endRestricted() {
        all().forEach(AdmittedCall::endIfRestricted);
    }

    /** Ends the calls whose callers have lost their permission. Call it after users or roles have changed. */
    public void endUnpermitted() {
        all().forEach(AdmittedCall::endIfUnpermitted);
    }

    /**
     * From now on, ends the streams that require a leader after three election timeouts without a leader (etcd: monitorLeader).
     * So the clients of a partitioned member move to another one.
     */
    public void monitorLeader(EventLoop loop, BooleanSupplier hasLeader, Duration electionTimeout) {
        checkLater(loop, hasLeader, electionTimeout.toNanos(), 0);
    }

    private void checkLater(EventLoop loop, BooleanSupplier hasLeader, long nanos,
            int missedBefore) {
        loop.schedule(() -> {
            int missed = hasLeader.getAsBoolean() ? 0 : missedBefore + 1;
            if (missed > 0) {
                endRestricted(); // A member that finds a loss forgets its leader.
            }
            if (missed >= TIMEOUTS_WITHOUT_LEADER_MAX) {
                all().forEach(AdmittedCall::endIfLeaderIsRequired);
            }
            checkLater(loop, hasLeader, nanos, missed);
        }, nanos);
    }
}
