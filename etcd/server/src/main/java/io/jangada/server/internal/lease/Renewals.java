// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lease;

import io.jangada.mvcc.LeaseClock;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.internal.GroupInternals;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Decides a leader's lease renewals (LeaseKeepAlive) during one term. The server loop, a single thread, owns its state.
 *
 * <h2>The problem</h2>
 *
 * <p>Granting and revoking a lease are log entries, but a renewal is not: it only moves a deadline in the leader's memory. A
 * client that gets a successful response relies on its lease, and on any lock that it holds with it, for another TTL. The
 * leader's memory alone cannot justify that response. The leader may have been deposed without knowing it, or its log may hold a
 * revocation that is committed but not yet applied.
 *
 * <p>A linearizable read before each renewal would settle both doubts, but it waits until all committed entries are applied. On a
 * busy leader that can take seconds, and healthy clients would lose their locks. So the leader checks whether an unapplied entry
 * concerns <em>this</em> lease, and waits only if one does.
 *
 * <h2>An example</h2>
 *
 * <p>The leader has committed its log up to index 900, and applied it up to 500. Entry 700 revokes lease B. The rest are puts.
 *
 * <ol>
 *   <li>A renewal of lease A arrives. A quorum confirms the leader, and no entry after 500 revokes A. The leader restarts A's TTL
 *       and responds, without waiting for the 400 entries.
 *   <li>A renewal of lease B arrives. B still exists in the leader's memory, but a faster follower may already have applied entry
 *       700, and given B's lock to the next client. The leader finds that entry, and waits until it has applied index 900. B is
 *       then gone, so the client gets TTL 0, which means that the lease does not exist.
 * </ol>
 *
 * <h2>The rule</h2>
 *
 * <p>A follower forwards each renewal to the leader, without waiting to apply its own log. The leader then:
 *
 * <ol>
 *   <li>Keeps the lease from expiring while the renewal waits ({@link #extendOpen}). This promises nothing, so it needs no
 *       quorum.
 *   <li>Confirms its leadership with a quorum (Raft thesis 6.4), but does not wait for the state machine.
 *   <li>Checks the log. If an unapplied entry may revoke the lease, or grant it while it is missing, the leader waits for a
 *       linearizable read.
 *   <li>Restarts the TTL, provided that it still leads in the same term and has not declared the lease expired.
 *   <li>Responds, unless the lease may have a checkpoint. Then it first commits the checkpoint's removal, and returns to step 3.
 * </ol>
 *
 * <p>A <em>checkpoint</em> is a lease's remaining TTL, stored through the log if the {@code LeaseCheckpoint} feature gate is on.
 * A new leader does not know the old deadlines, so it gives each lease its full TTL, or only the time in its checkpoint. Suppose
 * that a one-hour lease has a checkpoint of five minutes, and is then renewed. Without step 5, a failover would revoke it up to
 * 55 minutes early. A checkpoint that is only proposed counts too, because it may still commit.
 *
 * <p>If a step fails, the member that received the request retries at the current leader, until the request timeout. It also
 * retries if the lease has expired but is not yet revoked. TTL 0 would be premature then: the revocation could be lost in a
 * failover, and the next leader would keep the lease.
 *
 * <h2>Why it is safe</h2>
 *
 * <p><b>A renewal never succeeds if it arrives after a revocation of its lease has committed.</b> A revocation that commits later
 * is concurrent with the renewal, and may be ordered after it.
 *
 * <ul>
 *   <li>A leader's log holds all committed entries (Raft thesis 3.6). Every member tracks the leases in the entries that it
 *       appends, even as a follower, so step 3 also finds revocations from earlier terms.
 *   <li>No revocation slips through while it is being applied. The state machine queues its effect on the server loop before the
 *       applied index rises. Step 3 reads that index first, and then queues behind the effect. So it sees the entry or its
 *       effect.
 *   <li>The server loop decides both expiry and renewals, so they cannot race. An expired lease stays expired for the whole term.
 *   <li>A deposed leader fails step 2 or 4. Its revocations of expired leases take effect only in its own term, so it cannot
 *       revoke a lease that its successor has renewed.
 *   <li>Revoking a lease with very many keys takes several entries. The first one marks the lease in the store, and every leader
 *       treats a marked lease as expired. ADR 34 lists the exceptions.
 * </ul>
 *
 * <h2>Limits</h2>
 *
 * <p>A lease can outlive its TTL, because every doubt is resolved in favor of more time. No renewal succeeds without a quorum.
 * Some entries are not tracked, so all renewals wait until they are applied: entries from before the member started, those in a
 * snapshot or from a migration, and any backlog that names more than 32,768 leases. With authentication, a renewal also waits
 * until its member has applied the entry that issued its token.
 *
 * <h2>Classes</h2>
 *
 * <p>{@code KeepAliveStream} receives renewals, and {@code LeaderCalls} forwards and retries them. {@link LeaseKeeper} follows
 * the member's role, and owns the deadlines in {@link LeaseClock}. {@link LeaseEntries} tracks the unapplied entries,
 * {@link Checkpoints} stores and removes checkpoints, and {@link Expiry} revokes expired leases.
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

    Renewals(LeaderTerm term, LeaseEntries entries, Checkpoints checkpoints, LeaseClock clock,
            Clock time) {
        this.term = term;
        this.group = GroupInternals.of(term.member().node());
        this.entries = entries;
        this.checkpoints = checkpoints;
        this.clock = clock;
        this.time = time;
    }

    void begin(Renewal renewal) {
        open.merge(renewal.lease, 1, Integer::sum);
        var _ = group.confirmLeader().whenComplete((result, _) -> {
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
                        _ -> term.loop().execute(() -> fail(renewal)));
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
        open.computeIfPresent(renewal.lease, (_, count) -> count == 1 ? null : count - 1);
    }

    /** Gives each lease whose renewal still waits its full time. That promises nothing to the client, so it needs no quorum. */
    void extendOpen() {
        open.keySet().forEach(this::extend);
    }

    private void extend(long lease) {
        var _ = clock.renew(lease, time.nanos());
    }

    /** Confirms no further renewal. */
    void stop() {
        isStopped = true;
    }
}
