// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.cluster;

import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseCheckpoint;
import io.jangada.checker.history.HistoryBuilder;
import io.jangada.checker.history.Request;
import io.jangada.checker.history.Response;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.Clock;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.RarePoints;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Adds lease expiries to the history, since no client requests them. Checks that no lease expires
 * early (etcd: a lease lives at least for its TTL after it was granted or kept alive).
 */
public final class Expiries {
    private static final double SECOND_NANOS = 1e9;
    /** The maximum rate of a member's clock, relative to the simulator's clock. */
    private static final double RATE_MAX = 1.09;

    private final HistoryBuilder history;
    private final RarePoints marks;
    private final Clock clock;
    private final Map<Long, Lease> leases = new HashMap<>();
    /** For each lease, the time at which the cluster stored its checkpoint. */
    private final Map<Long, Long> checkpointNanos = new HashMap<>();
    /** For each renewed lease that still has an older checkpoint, the index by which the log must remove it. */
    private final Map<Long, Long> removalIndexMax = new TreeMap<>();
    private long appliedIndex;

    private record Lease(long ttlSeconds, long sinceNanos, long grantIndex) {}

    public Expiries(HistoryBuilder history, RarePoints marks, Clock clock) {
        this.history = history;
        this.marks = marks;
        this.clock = clock;
    }

    /**
     * Called when the cluster applied {@code request} for the first time. {@code revision} is the
     * store's revision after its {@code entry}.
     */
    public void applied(InternalRaftRequest request, EntryId entry, long revision) {
        checkRemovals(entry.index() - 1);
        appliedIndex = entry.index();
        long term = entry.term();
        if (request.hasLeaseGrant()) {
            leases.put(request.getLeaseGrant().getID(),
                    new Lease(request.getLeaseGrant().getTTL(), clock.nanos(), entry.index()));
        } else if (request.hasLeaseCheckpoint()) {
            request.getLeaseCheckpoint().getCheckpointsList()
                    .forEach(one -> checkpointed(one, request.getGrantIndexMax()));
        } else if (request.hasLeaseRevoke() && request.getHeader().getTerm() != 0) {
            long decided = request.getHeader().getTerm();
            if (decided != term) {
                throw new BrokenPromise("a deposed leader ends no lease",
                        "lease " + request.getLeaseRevoke().getID() + " ends in term " + term
                                + ", as was decided in term " + decided);
            }
            expired(request.getLeaseRevoke().getID(), revision);
        }
    }

    private void checkpointed(LeaseCheckpoint checkpoint, long grantIndexMax) {
        Lease lease = leases.get(checkpoint.getID());
        long seconds = checkpoint.getRemainingTTL();
        if (lease != null && lease.grantIndex <= grantIndexMax && seconds > 0
                && seconds < lease.ttlSeconds) {
            checkpointNanos.put(checkpoint.getID(), clock.nanos());
        } else {
            checkpointNanos.remove(checkpoint.getID());
            removalIndexMax.remove(checkpoint.getID());
        }
    }

    /**
     * Records a keep-alive whose answer reached the client, and checks that it removed any older
     * checkpoint. The leader answers once the removal is committed, so that entry may still be unapplied (ADR 22).
     *
     * @param commitIndex the cluster's, when the answer arrived
     */
    public void keptAlive(long id, long ttlSeconds, long askedNanos, long commitIndex) {
        if (checkpointNanos.getOrDefault(id, Long.MAX_VALUE) < askedNanos) {
            removalIndexMax.merge(id, commitIndex, Math::min);
            checkRemovals(appliedIndex);
        }
        leases.computeIfPresent(id, (_, lease) -> new Lease(ttlSeconds,
                Math.max(lease.sinceNanos, askedNanos), lease.grantIndex));
    }

    private void checkRemovals(long applied) {
        removalIndexMax.forEach((id, index) -> {
            if (index <= applied) {
                throw new BrokenPromise("a renewal removes the checkpoint",
                        "lease " + id + " was renewed, and still has an older checkpoint");
            }
        });
    }

    private void expired(long id, long revision) {
        long now = clock.nanos();
        marks.see(RarePoints.Point.LEASE_EXPIRED);
        history.add(0, 0, now, new Request.LeaseRevoke(id), new Response.LeaseRevoke(revision));
        Lease lease = leases.remove(id);
        if (lease != null
                && (now - lease.sinceNanos) * RATE_MAX < lease.ttlSeconds * SECOND_NANOS) {
            throw new BrokenPromise("leases do not expire early",
                    "lease " + id + " of " + lease.ttlSeconds
                            + " s ended after " + (now - lease.sinceNanos) / SECOND_NANOS + " s");
        }
    }
}
