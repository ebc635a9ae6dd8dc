// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.lease;

import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseRevokePart;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.mvcc.LeaseClock;
import io.jangada.mvcc.ReadView;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftStatus;
import io.jangada.server.apply.ApplyResult;
import io.jangada.server.auth.Caller;
import io.jangada.server.internal.RevocationAdmission;
import io.jangada.server.member.LocalMember;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the expiry of leases while this member leads, and revokes expired leases through the log. A revocation takes effect only in this
 * leader's term. So a leader that was deposed without knowing it cannot end leases that its successor has renewed. The server loop owns all
 * state; any thread may call the methods.
 */
public final class LeaseKeeper {
    private static final long CHECK_NANOS = Duration.ofMillis(500).toNanos();
    private static final int REVOKES_PER_CHECK = 500;

    private final EventLoop loop;
    private final Clock time;
    private final LeaseClock clock = new LeaseClock(Duration.ofSeconds(3).toNanos());
    private final LongAdder renewals = new LongAdder();
    private final LongAdder expirations = new LongAdder();
    private @Nullable LocalMember member;
    /** The term in which the deadlines were computed. */
    private long term;
    /** The time at which the next check is due. */
    private long dueNanos;

    /**
     * A keeper on {@code loop}, without leases.
     *
     * @param time the clock for the deadlines
     */
    public LeaseKeeper(EventLoop loop, Clock time) {
        this.loop = loop;
        this.time = time;
    }

    /** Starts to check for expired leases. */
    public void start(LocalMember of) {
        loop.execute(() -> {
            member = of;
            dueNanos = time.nanos();
            check(of);
        });
    }

    private void check(LocalMember of) {
        RaftStatus status = of.status();
        if (status.stopped()) {
            return;
        }
        postponeAfterStall();
        if (status.isLeader() && (!clock.isLeading() || status.term() != term)) {
            promote(of, status.term());
        } else if (!status.isLeader()) {
            clock.demote();
        }
        long applied = status.applied();
        loop.execute(() -> revokeExpired(of, applied)); // Behind the grants and revocations up to that index.
        dueNanos = time.nanos() + CHECK_NANOS;
        loop.schedule(() -> check(of), CHECK_NANOS);
    }

    /* Before such an entry is applied, a client or an earlier attempt may end the lease, and a client may grant its ID again. So the entry
     * names the last index whose leases the clock knows. */
    private void revokeExpired(LocalMember of, long applied) {
        for (long id : clock.expired(time.nanos(), REVOKES_PER_CHECK)) {
            InternalRaftRequest revocation = InternalRaftRequest.newBuilder()
                    .setHeader(Caller.MEMBER.header().toBuilder().setTerm(term))
                    .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(id))
                    .setGrantIndexMax(applied).build();
            // After a refusal, the clock reports the lease again.
            RevocationAdmission.check(of, id, () -> propose(of, revocation), refusal -> {});
        }
    }

    private void propose(LocalMember of, InternalRaftRequest revocation) {
        var ignored = of.node().propose(Bytes.wrap(revocation.toByteArray())).thenAccept(result -> {
            if (result instanceof ProposalResult.Applied<ApplyResult> entry
                    && entry.result() instanceof ApplyResult.Done done
                    && !(done.response() instanceof LeaseRevokePart)) {
                expirations.increment();
            }
        });
    }

    /* If the machine was suspended or overloaded, this member received no renewals in that time. Renewals that wait now take effect only
     * after this check, since each needs a quorum first. If all members were suspended together, this one still leads, and would end leases
     * that its clients still use. So all leases get the lost time in addition. */
    private void postponeAfterStall() {
        long lateNanos = time.nanos() - dueNanos;
        if (lateNanos > CHECK_NANOS) {
            clock.postpone(lateNanos);
        }
    }

    private void promote(LocalMember of, long inTerm) {
        term = inTerm;
        try (ReadView view = of.store().view()) {
            clock.promote(view.leases(), time.nanos(),
                    Duration.ofMillis(of.config().electionTimeoutMillis()).toNanos());
        }
    }

    /** This member has become the leader, or is no longer. */
    public void leadershipChanged() {
        loop.execute(() -> {
            LocalMember present = member;
            RaftStatus status = present == null ? null : present.status();
            if (present != null && status != null && status.isLeader() && !status.stopped()) {
                promote(present, status.term());
            } else {
                clock.demote();
            }
        });
    }

    /** Lets all leases that this member tracks as the leader expire earlier by {@code span}: for tests that cannot wait. */
    public void advance(Duration span) {
        loop.execute(() -> {
            LocalMember present = member;
            /* A new leader may start its deadlines only at the next check, and would then give each lease its full time. */
            if (present != null && !clock.isLeading()) {
                RaftStatus status = present.status();
                if (status.isLeader() && !status.stopped()) {
                    promote(present, status.term());
                }
            }
            clock.postpone(-span.toNanos());
        });
    }

    /** A lease was granted. */
    public void granted(long id, long ttlSeconds) {
        loop.execute(() -> clock.granted(id, ttlSeconds, time.nanos()));
    }

    /** A lease was revoked. */
    public void revoked(long id) {
        loop.execute(() -> clock.revoked(id));
    }

    /**
     * Renews a lease. If the lease has expired and its revocation is in progress, the outcome is open: should the revocation be lost, the
     * next leader gives the lease its full time again.
     *
     * @param answer gets the lease's TTL in seconds, or nothing if the lease does not exist; the server loop calls it
     * @param unknown runs instead if this member does not lead, or the lease is being revoked: ask again. The server loop calls it
     */
    public void renew(long id, Consumer<OptionalLong> answer, Runnable unknown) {
        ask(() -> clock.renew(id, time.nanos()), seconds -> {
            if (seconds.isEmpty() && clock.remainingNanos(id, time.nanos()).isPresent()) {
                unknown.run();
            } else {
                renewals.add(seconds.isPresent() ? 1 : 0);
                answer.accept(seconds);
            }
        }, unknown);
    }

    /** The number of leases that this member has renewed. */
    public long renewals() {
        return renewals.sum();
    }

    /** The number of expired leases that this member has revoked. */
    public long expirations() {
        return expirations.sum();
    }

    /**
     * Determines the remaining time of a lease.
     *
     * @param answer gets the nanoseconds, or nothing if the lease does not exist; the server loop calls it
     * @param notLeading runs instead if this member does not lead, and so cannot know; the server loop calls it
     */
    public void remaining(long id, Consumer<OptionalLong> answer, Runnable notLeading) {
        ask(() -> clock.remainingNanos(id, time.nanos()), answer, notLeading);
    }

    private void ask(Supplier<OptionalLong> question, Consumer<OptionalLong> answer,
            Runnable notLeading) {
        loop.execute(() -> {
            if (clock.isLeading()) {
                answer.accept(question.get());
            } else {
                notLeading.run();
            }
        });
    }
}
