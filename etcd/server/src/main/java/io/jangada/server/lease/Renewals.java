// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.lease;

import io.jangada.mvcc.LeaseClock;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.internal.GroupInternals;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Decides the renewals of one term of a leader (ADR 34). A renewal waits for a quorum. It waits for the apply loop only if an unapplied entry
 * may change its answer. Server loop.
 */
final class Renewals {
    private final LeaderTerm term;
    private final GroupInternals group;
    private final LeaseEntries entries;
    private final Checkpoints checkpoints;
    private final LeaseClock clock;
    private final Clock time;
    /** For each lease, the number of its renewals that have no answer yet. */
    private final Map<Long, Integer> open = new LinkedHashMap<>();
    private boolean isStopped;

    /** See {@link LeaseKeeper#renew}. */
    record Renewal(long lease, Consumer<OptionalLong> answer, Runnable unknown) {}

    Renewals(LeaderTerm term, LeaseEntries entries, Checkpoints checkpoints, LeaseClock clock, Clock time) {
        this.term = term;
        this.group = GroupInternals.of(term.member().node());
        this.entries = entries;
        this.checkpoints = checkpoints;
        this.clock = clock;
        this.time = time;
    }

    void begin(Renewal renewal) {
        open.merge(renewal.lease, 1, Integer::sum);
        var ignored = group.confirmLeader().whenComplete((result, failure) -> {
            if (result instanceof ReadResult.Ready) {
                checkLog(renewal);
            } else {
                term.loop().execute(() -> fail(renewal));
            }
        });
    }

    /* Any thread. The task runs after the queued grants and revocations up to the applied index. */
    private void checkLog(Renewal renewal) {
        long applied = term.member().status().applied();
        term.loop().execute(() -> {
            if (exists(renewal.lease)
                    ? entries.mayRevoke(renewal.lease, applied)
                    : entries.mayGrant(renewal.lease, applied)) {
                term.member().readIndex(() -> term.loop().execute(() -> decide(renewal)),
                        error -> term.loop().execute(() -> fail(renewal)));
            } else {
                decide(renewal);
            }
        });
    }

    private void decide(Renewal renewal) {
        // If this member was deposed, the quorum may have confirmed its successor.
        if (isStopped || !term.lastsIn(term.member().status())) {
            fail(renewal);
            return;
        }
        OptionalLong seconds = clock.renew(renewal.lease, time.nanos());
        checkpoints.renewed(renewal.lease);
        if (seconds.isEmpty() && exists(renewal.lease)) {
            fail(renewal);
        } else if (checkpoints.mayExist(renewal.lease)) {
            checkpoints.remove(renewal.lease, () -> checkLog(renewal), () -> fail(renewal));
        } else {
            close(renewal);
            renewal.answer.accept(seconds);
        }
    }

    private boolean exists(long lease) {
        return clock.remainingNanos(lease, time.nanos()).isPresent();
    }

    private void fail(Renewal renewal) {
        extend(renewal.lease); // The lease must last until the next attempt arrives.
        close(renewal);
        renewal.unknown.run();
    }

    private void close(Renewal renewal) {
        open.computeIfPresent(renewal.lease, (lease, count) -> count == 1 ? null : count - 1);
    }

    /** Gives each lease whose renewal still waits its full time. That promises nothing to the client, so it needs no quorum. */
    void extendOpen() {
        open.keySet().forEach(this::extend);
    }

    private void extend(long lease) {
        var ignored = clock.renew(lease, time.nanos());
    }

    /** Confirms no further renewal. */
    void stop() {
        isStopped = true;
    }
}
