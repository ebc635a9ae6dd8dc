// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lease;

import io.jangada.api.etcd.LeaseCheckpoint;
import io.jangada.api.etcd.LeaseCheckpointRequest;
import io.jangada.raft.model.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Stores the remaining TTLs of leases through the log, and removes them before renewals; {@link Renewals} explains why. Serves
 * one term of a leader. Server loop.
 *
 * <p>A lease counts as having a checkpoint from the proposal on, whatever its outcome, until a later removal is committed. Only
 * one entry is in flight at a time, and the log has a leader's own entries in the order of their proposals. An entry that stores
 * checkpoints takes effect only in the term of the leader that proposed it.
 */
final class Checkpoints {
    /** The number of leases in one entry; each takes at most 19 bytes. */
    static final int LEASES_PER_ENTRY = 256;
    /** The number of renewals that may wait for a removal. */
    static final int WAITING_MAX = 65_536;

    private final LeaderTerm term;
    private final LeaseEntries entries;
    private final CheckpointSchedule schedule;
    private final Set<Long> mayBeStored;
    /**
     * The renewals that wait for a removal, by lease. The lease that has waited longest comes
     * first.
     */
    private final Map<Long, List<Renewal>> waiting = new LinkedHashMap<>();
    private int waitingCount;
    /** The schedule knows all grants and revocations up to this index; 0 between two rounds of checkpoints. */
    private long knownIndex;
    private boolean isProposing;

    private record Renewal(Runnable removed, Runnable failed) {}

    /**
     * Starts a term. {@code stored} has the leases that may have a checkpoint once all entries of
     * earlier terms are applied.
     */
    Checkpoints(LeaderTerm term, LeaseEntries entries, CheckpointSchedule schedule,
            Set<Long> stored) {
        this.term = term;
        this.entries = entries;
        this.schedule = schedule;
        this.mayBeStored = new HashSet<>(stored);
    }

    /**
     * Stores the checkpoints that are due. They do not affect leases that were granted after the
     * index {@code applied}.
     */
    void storeDue(long applied) {
        knownIndex = applied;
        proposeNext();
    }

    /** Whether the lease has a checkpoint, or may get one from an earlier proposal. */
    boolean mayExist(long id) {
        return mayBeStored.contains(id);
    }

    /** Removes the checkpoint of a lease. Then runs {@code removed}, or {@code failed} if the checkpoint may still exist. */
    void remove(long id, Runnable removed, Runnable failed) {
        if (waitingCount == WAITING_MAX) {
            failed.run();
            return;
        }
        waitingCount++;
        waiting.computeIfAbsent(id, _ -> new ArrayList<>()).add(new Renewal(removed, failed));
        proposeNext();
    }

    /** A lease was renewed, so its next checkpoint is due a whole interval later. */
    void renewed(long id) {
        schedule.restart(id);
    }

    /** A lease was revoked, and its checkpoint with it. */
    void revoked(long id) {
        mayBeStored.remove(id);
    }

    /** Fails the waiting renewals, and proposes nothing more by itself. */
    void giveUp() {
        knownIndex = 0;
        failWaiting();
    }

    private void proposeNext() {
        if (isProposing) {
            return;
        }
        if (!waiting.isEmpty()) {
            List<LeaseCheckpoint> removals = waiting.keySet().stream().limit(LEASES_PER_ENTRY)
                    .map(id -> LeaseCheckpoint.newBuilder().setID(id).build()).toList();
            propose(removals, 0, () -> removals.forEach(one -> removed(one.getID())));
        } else if (knownIndex != 0) {
            List<LeaseCheckpoint> due = schedule.due(LEASES_PER_ENTRY);
            if (due.isEmpty()) {
                // Leases that fall due later may have been granted after this index.
                knownIndex = 0;
            } else {
                due.forEach(one -> mayBeStored.add(one.getID()));
                propose(due, knownIndex, () -> due.forEach(one -> schedule.restart(one.getID())));
            }
        }
    }

    /* The commit is enough: every later leader applies the entry before it follows a checkpoint. */
    private void propose(List<LeaseCheckpoint> checkpoints, long grantIndexMax,
            Runnable committed) {
        isProposing = true;
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        var _ = outcome.thenAccept(isCommitted -> term.loop().execute(() -> {
            isProposing = false;
            if (isCommitted) {
                committed.run();
                proposeNext();
            } else {
                giveUp(); // Checkpoints stay due, so the keeper's next check tries again.
            }
        }));
        Bytes command = entries.awaitCommit(term.newEntry(grantIndexMax).setLeaseCheckpoint(
                LeaseCheckpointRequest.newBuilder().addAllCheckpoints(checkpoints)),
                () -> outcome.complete(true));
        var _ = term.member().node().propose(command)
                .whenComplete((_, _) -> outcome.complete(false));
    }

    private void removed(long id) {
        mayBeStored.remove(id);
        List<Renewal> renewals = waiting.remove(id);
        if (renewals != null) {
            waitingCount -= renewals.size();
            renewals.forEach(renewal -> renewal.removed.run());
        }
    }

    private void failWaiting() {
        List<Renewal> all = waiting.values().stream().flatMap(List::stream).toList();
        waiting.clear();
        waitingCount = 0;
        all.forEach(renewal -> renewal.failed.run());
    }
}
