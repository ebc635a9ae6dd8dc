// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lease;

import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.LeaseRevokeResponse;
import io.jangada.mvcc.LeaseClock;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.backend.BackendException;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ProposalResult;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.call.Audit;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.kv.RevocationAdmission;
import io.jangada.server.internal.member.LocalMember;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Revokes expired leases in rounds, for one term of a leader (ADR 34). A round begins when the last one is applied, so other writes wait for
 * at most one round. A lease that needs a further entry goes to the end of the queue. Server loop.
 */
final class Expiry {
    /** A round ends with the lease that brings it to this many keys. */
    static final int KEYS_PER_ROUND = 1_000;
    /** The number of leases in the queue, and so the most that one check adds. */
    static final int LEASES_MAX = 500;

    private final LeaderTerm term;
    private final LocalMember member;
    private final LongAdder ended;
    private final Set<Long> queue = new LinkedHashSet<>();
    /** The queue has no lease that was revoked up to this index. */
    private long knownIndex;
    private boolean isInRound;

    /** {@code ended} counts the leases that the rounds have ended. */
    Expiry(LeaderTerm term, LongAdder ended) {
        this.term = term;
        this.member = term.member();
        this.ended = ended;
    }

    /**
     * Takes the expired leases from {@code clock}, which knows all grants and revocations up to the index {@code applied}. Before a
     * revocation is applied, a client may end the lease and grant its ID again. So each entry names that index.
     */
    void check(LeaseClock clock, long nowNanos, long applied) {
        knownIndex = applied;
        queue.addAll(clock.expired(nowNanos, LEASES_MAX - queue.size()));
        maybeBeginRound();
    }

    /** A lease has ended. */
    void revoked(long lease) {
        queue.remove(lease);
    }

    /** Begins no further round. */
    void stop() {
        queue.clear();
    }

    private void maybeBeginRound() {
        if (isInRound || queue.isEmpty()) {
            return;
        }
        isInRound = true;
        List<Long> leases = List.copyOf(queue);
        long grantIndexMax = knownIndex;
        if (leases.size() == 1) {
            propose(leases, grantIndexMax);
            return;
        }
        try {
            member.shortReaders().execute(() -> {
                List<Long> round = leases.subList(0, roundSize(leases));
                term.loop().execute(() -> propose(round, grantIndexMax));
            });
        } catch (RejectedExecutionException _) {
            propose(leases.subList(0, 1), grantIndexMax);
        }
    }

    /* Runs on a reader, because renewals would wait for the disk with the server loop. */
    private int roundSize(List<Long> leases) {
        int count = 0;
        try (ReadView view = member.store().view()) {
            for (int left = KEYS_PER_ROUND; left > 0 && count < leases.size(); count++) {
                left -= RevocationAdmission.keyCount(view, leases.get(count), left);
            }
            return count;
        } catch (BackendException | IllegalStateException _) { // The member stops.
            return 1;
        }
    }

    private void propose(List<Long> round, long grantIndexMax) {
        if (!term.lastsIn(member.status())) {
            return;
        }
        var entries = round.stream().filter(queue::contains)
                .map(lease -> propose(lease, grantIndexMax))
                .toArray(CompletableFuture<?>[]::new);
        var _ = CompletableFuture.allOf(entries).thenRun(() -> term.loop().execute(() -> {
            isInRound = false;
            maybeBeginRound();
        }));
    }

    /* If an entry fails, the clock reports its lease again after a while. */
    private CompletableFuture<?> propose(long lease, long grantIndexMax) {
        CompletableFuture<Boolean> hasMore = new CompletableFuture<>();
        InternalRaftRequest revocation = term.newEntry(grantIndexMax)
                .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease)).build();
        RevocationAdmission.nextEntry(member, revocation, next -> {
            Audit audit = member.auditOfOwn(revocation);
            audit.proposed(next);
            var _ = member.node().propose(Bytes.wrap(next.toByteArray()))
                    .whenComplete((result, _) -> {
                        report(result, audit);
                        hasMore.complete(takeResult(result));
                    });
        }, _ -> hasMore.complete(false));
        return hasMore.thenAccept(more -> term.loop().execute(() -> {
            if (queue.remove(lease) && more) {
                queue.add(lease);
            }
        }));
    }

    private static void report(@Nullable ProposalResult<ApplyResult> result, Audit audit) {
        switch (result) {
            case ProposalResult.Applied<ApplyResult> entry -> {
                switch (entry.result()) {
                    case ApplyResult.Done done -> audit.applied(done.response(), done.revision());
                    case ApplyResult.Rejected(EtcdError error) -> audit.failed(error);
                }
            }
            case ProposalResult.Refused<ApplyResult> _ -> audit.failed(EtcdError.NOT_LEADER);
            case ProposalResult.Unknown<ApplyResult> _ -> audit.failed(EtcdError.TIMEOUT);
            case null -> audit.failed(EtcdError.STOPPED);
        }
        audit.settled();
    }

    /** Returns whether the entry has deleted only a part of its lease. Any thread. */
    private boolean takeResult(@Nullable ProposalResult<ApplyResult> result) {
        if (!(result instanceof ProposalResult.Applied<ApplyResult> entry
                && entry.result() instanceof ApplyResult.Done done)) {
            return false;
        }
        if (done.response() instanceof LeaseRevokeResponse) {
            ended.increment();
            return false;
        }
        return true;
    }
}
