// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lease;

import io.jangada.mvcc.Lease;
import io.jangada.mvcc.LeaseClock;
import io.jangada.mvcc.ReadView;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.server.internal.apply.AppliedRecord;
import io.jangada.server.internal.apply.RevocationMarks;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.time.TimerGrid;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the expiry of leases while this member leads, and revokes expired leases through the log. {@link Renewals} explains how
 * renewals, expiry and failovers interact. The server loop owns all state; any thread may call the methods.
 */
public final class LeaseKeeper {
    private static final long CHECK_NANOS = Duration.ofMillis(500).toNanos();

    private final EventLoop loop;
    private final Clock time;
    private final LeaseClock clock = new LeaseClock(Duration.ofSeconds(3).toNanos());
    private final LongAdder renewalCount = new LongAdder();
    private final LongAdder expirations = new LongAdder();
    private final CheckpointSchedule schedule;
    private final LeaseEntries entries = new LeaseEntries();
    private @Nullable LocalMember member;
    /* These two are present while this member leads. */
    private @Nullable LeaderTerm term;
    private @Nullable Expiry expiry;
    /* These two are present once the leader knows which leases may have a checkpoint. */
    private @Nullable Checkpoints checkpoints;
    private @Nullable Renewals renewals;
    /** Whether this member leads, has applied the entries of earlier terms, and follows their checkpoints. */
    private boolean hasCaughtUp;
    /** The time at which the next check is due. */
    private long dueNanos;
    private boolean isStandby;

    /**
     * A keeper that stores the remaining time of each lease that nobody has renewed for {@code checkpointInterval}. With 0 it stores none,
     * but still follows the checkpoints of earlier leaders.
     *
     * @throws IllegalArgumentException if the interval is negative
     */
    public LeaseKeeper(EventLoop loop, Clock time, Duration checkpointInterval) {
        this.loop = loop;
        this.time = time;
        this.schedule = new CheckpointSchedule(clock, time, checkpointInterval);
    }

    /** Whether this keeper stores checkpoints while its member leads. */
    public boolean storesCheckpoints() {
        return schedule.isOn();
    }

    /** Starts to check for expired leases. */
    public void start(LocalMember of) {
        loop.execute(() -> {
            if (member == null) {
                GroupInternals.of(of.node()).addLogListener(entries);
            }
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
        if (isStandby || isCatchingUp(status)) {
            clock.postpone(CHECK_NANOS);
        }
        followRole();
        long applied = status.applied();
        // This task runs after the queued grants and revocations up to that index.
        loop.execute(() -> {
            entries.appliedTo(applied);
            maybeLoadCheckpoints(applied);
            if (renewals != null) {
                renewals.extendOpen();
            }
            if (expiry != null && !isStandby) {
                expiry.check(clock, time.nanos(), applied);
                storeCheckpoints(of, applied);
            }
        });
        long nowNanos = time.nanos();
        dueNanos = nowNanos + TimerGrid.delayNanos(nowNanos, CHECK_NANOS);
        loop.schedule(() -> check(of), dueNanos - nowNanos);
    }

    /* A new leader may be unable to renew leases until it has applied the entries of its predecessors. So that time does not count. */
    private boolean isCatchingUp(RaftStatus status) {
        return term != null && status.applied() < term.inheritedIndex();
    }

    /* If the machine was suspended or overloaded, this member received no renewals in that time. Renewals that wait in the sockets
     * arrive only after this check. If all members were suspended together, this one still leads, and would end leases
     * that its clients still use. So all leases get the lost time in addition. */
    private void postponeAfterStall() {
        long lateNanos = time.nanos() - dueNanos;
        if (lateNanos > CHECK_NANOS) {
            clock.postpone(lateNanos);
        }
    }

    private void followRole() {
        LocalMember of = member;
        if (of == null) {
            return;
        }
        RaftStatus status = of.status();
        if (!status.isLeader() || status.stopped()) {
            demote();
        } else if (term == null || !term.lastsIn(status)) {
            demote();
            promote(of, status);
        }
    }

    private void promote(LocalMember of, RaftStatus status) {
        term = new LeaderTerm(of, loop, status.term(), status.last().index());
        expiry = new Expiry(term, expirations);
        try (ReadView view = of.store().view()) {
            List<Lease> leases = view.leases();
            clock.promote(leases, time.nanos(), electionNanos(of));
            leases.forEach(lease -> schedule.restart(lease.id()));
        }
        RevocationMarks.leases(of.store()).forEach(id -> clock.expire(id, time.nanos()));
    }

    private static long electionNanos(LocalMember of) {
        return Duration.ofMillis(of.config().electionTimeoutMillis()).toNanos();
    }

    private void demote() {
        clock.demote();
        schedule.clear();
        term = null;
        hasCaughtUp = false;
        if (expiry != null) {
            expiry.stop();
            expiry = null;
        }
        if (renewals != null && checkpoints != null) {
            renewals.stop();
            checkpoints.giveUp();
            renewals = null;
            checkpoints = null;
        }
    }

    /* At its election, a leader's store may still have a checkpoint that a later entry removes for a renewal, or lack one that a later
     * entry stores. So renewals reckon with both, and the leader shortens leases only after it has applied the entries of its predecessors. */
    private void maybeLoadCheckpoints(long applied) {
        LeaderTerm now = term;
        if (now == null || hasCaughtUp || now.member().status().stopped()) {
            return;
        }
        hasCaughtUp = applied >= now.inheritedIndex();
        if (checkpoints != null && !hasCaughtUp) {
            return;
        }
        // In this order: entries that become unknown leave the list.
        Set<Long> possible = new HashSet<>(entries.checkpointedAfter(applied));
        if (!hasCaughtUp && applied < entries.unknownIndex()) {
            return;
        }
        try (ReadView view = now.member().store().view()) {
            Map<Long, Long> stored = view.leaseCheckpoints();
            if (checkpoints == null) {
                possible.addAll(stored.keySet());
                checkpoints = new Checkpoints(now, entries, schedule, possible);
                renewals = new Renewals(now, entries, checkpoints, clock, time);
            }
            if (hasCaughtUp) {
                follow(stored, checkpoints, time.nanos() + electionNanos(now.member()));
            }
        }
    }

    private void follow(Map<Long, Long> stored, Checkpoints ofTerm, long fromNanos) {
        stored.forEach((id, seconds) -> {
            if (ofTerm.mayExist(id)) { // Otherwise a renewal has committed its removal.
                clock.shorten(id, seconds, fromNanos);
            }
            if (isStandby) { // It is from before a switch, and would shorten the lease after the next one.
                ofTerm.remove(id, () -> {}, () -> {});
            }
        });
    }

    private void storeCheckpoints(LocalMember of, long applied) {
        if (checkpoints == null || !hasCaughtUp || !schedule.isAnyDue() || of.status().stopped()) {
            return;
        }
        try (ReadView view = of.store().view()) {
            if (AppliedRecord.version(view) >= AppliedRecord.LEASE_CHECKPOINTS_VERSION) {
                checkpoints.storeDue(applied);
            }
        }
    }

    /** Called when this member gains or loses the leadership. */
    public void leadershipChanged() {
        loop.execute(this::followRole);
    }

    /** Lets all leases that this member tracks as the leader expire earlier by {@code span}: for tests that cannot wait. */
    public void advance(Duration span) {
        loop.execute(() -> {
            followRole(); // A new leader may start its deadlines only at the next check, and would then give each lease its full time.
            clock.postpone(-span.toNanos());
            schedule.advance(span.toNanos());
        });
    }

    /**
     * Sets whether the cluster is a standby, whose clients renew their leases elsewhere. The time of leases then stands still, and begins
     * again in full when the cluster opens.
     */
    public void standby(boolean now) {
        loop.execute(() -> {
            if (isStandby != now) {
                isStandby = now;
                demote();
                followRole();
            }
        });
    }

    /** A lease was granted. */
    public void granted(long id, long ttlSeconds) {
        loop.execute(() -> {
            clock.granted(id, ttlSeconds, time.nanos());
            schedule.restart(id);
        });
    }

    /** A revocation has deleted some keys of a lease. The leader renews the lease no more, and deletes the rest. */
    public void partlyRevoked(long id) {
        loop.execute(() -> clock.expire(id, time.nanos()));
    }

    /** A lease was revoked. */
    public void revoked(long id) {
        loop.execute(() -> {
            clock.revoked(id);
            schedule.restart(id);
            if (expiry != null) {
                expiry.revoked(id);
            }
            // Entries of earlier terms may still grant the ID again, and store a checkpoint for it.
            if (checkpoints != null && hasCaughtUp) {
                checkpoints.revoked(id);
            }
        });
    }

    /**
     * Renews a lease, once a quorum has confirmed that this member leads. The lease does not expire while the renewal waits.
     *
     * <p>{@link Renewals} lists the steps.
     *
     * @param answer gets the lease's TTL in seconds, or nothing if the lease does not exist; the server loop calls it
     * @param unknown runs instead if this member does not lead yet or any more, the lease is being revoked, or its checkpoint could not be
     *     removed: ask again. The server loop calls it
     */
    public void renew(long id, Consumer<OptionalLong> answer, Runnable unknown) {
        whenLoaded(() -> {
            if (renewals == null) {
                unknown.run();
                return;
            }
            renewals.begin(new Renewals.Renewal(id, seconds -> {
                renewalCount.add(seconds.isPresent() ? 1 : 0);
                answer.accept(seconds);
            }, unknown));
        });
    }

    /** The number of leases that this member has renewed. */
    public long renewals() {
        return renewalCount.sum();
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
        whenLoaded(() -> {
            if (hasCaughtUp) {
                answer.accept(clock.remainingNanos(id, time.nanos()));
            } else {
                notLeading.run();
            }
        });
    }

    /** Runs {@code task} on the loop. A new leader first tries to load the checkpoints. */
    private void whenLoaded(Runnable task) {
        loop.execute(() -> {
            if (term == null || hasCaughtUp) {
                task.run();
                return;
            }
            long applied = term.member().status().applied();
            // This task runs after the queued grants and revocations up to that index.
            loop.execute(() -> {
                maybeLoadCheckpoints(applied);
                task.run();
            });
        });
    }
}
