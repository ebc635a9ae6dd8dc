// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.duties;

import com.google.protobuf.WireFormat;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.server.internal.time.TimerGrid;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes a member lazy while the cluster is written to and nobody reads this member (ADR 20). Clients must not notice that, so the first
 * reader waits until the member has caught up. Thread-safe; the member's loop switches the group.
 *
 * <p>The member becomes lazy if it has no watchers, has served no read for two seconds, and the cluster commits at least 40 entries per
 * second. A read ends that. Every client request counts as a read, except puts, deletions, lease grants and revocations. Renewals count
 * only if authentication is enabled. A peer's request also ends the laziness, but does not wait.
 *
 * <p>A lazy member defers only other members' puts, deletions and transactions: until 16 entries or 64 KiB wait, or until its next tick. It
 * never defers entries that a linearizable read waits for. Nor does it defer changes to users, alarms, leases or the membership, because
 * the next write may depend on them. A stale state can make a valid write fail the permission check or the memory check, so every member
 * catches up and checks again before it refuses such a write.
 */
public final class LazyMember {
    private static final long PERIOD_NANOS = Duration.ofMillis(500).toNanos();
    /** The periods without a reader after which the member may become lazy. */
    private static final int UNREAD_PERIODS = 4;
    /** With fewer commits in a period, there is little to save. */
    private static final int COMMITS_MIN = 20;
    /** Readers that do not need the leader must get their answer even if the leader is silent. */
    private static final long CATCH_UP_NANOS_MAX = Duration.ofMillis(50).toNanos();

    private final RaftNode<?> node;
    private final EventLoop loop;
    private final Clock clock;
    private final GroupInternals group;
    /** Completes when the member has caught up; null while it is lazy. */
    private final AtomicReference<@Nullable CompletableFuture<Boolean>> caughtUp = new AtomicReference<>(
            CompletableFuture.completedFuture(true));
    /** Set by readers, cleared by the loop. */
    private final AtomicBoolean wasRead = new AtomicBoolean();
    /* These two belong to the loop. */
    private int unreadPeriods = UNREAD_PERIODS;
    private long commit;

    /** A member that is not lazy before {@link #start}. */
    public LazyMember(RaftNode<?> node, EventLoop loop, Clock clock) {
        this.node = node;
        this.loop = loop;
        this.clock = clock;
        group = GroupInternals.of(node);
        group.mayApplyLate(LazyMember::changesOnlyKeys);
    }

    /**
     * Whether {@code command} is a put, a deletion or a transaction.
     *
     * <p>Users, alarms and leases decide how a member treats the next write, so they must not lag. Protobuf writes the field with the lowest
     * number first, and its tag has one byte.
     */
    public static boolean changesOnlyKeys(Bytes command) {
        int field = command.isEmpty() ? 0 : WireFormat.getTagFieldNumber(command.at(0) & 0xff);
        return field == InternalRaftRequest.PUT_FIELD_NUMBER
                || field == InternalRaftRequest.DELETE_RANGE_FIELD_NUMBER
                || field == InternalRaftRequest.TXN_FIELD_NUMBER;
    }

    /**
     * Begins to look for readers and commits.
     *
     * @param isWatched whether a watcher waits for this member's changes
     */
    public void start(BooleanSupplier isWatched) {
        commit = node.status().commit();
        lookLater(isWatched);
    }

    private void lookLater(BooleanSupplier isWatched) {
        loop.schedule(() -> look(isWatched), TimerGrid.delayNanos(clock.nanos(), PERIOD_NANOS));
    }

    private void look(BooleanSupplier isWatched) {
        long before = commit;
        commit = node.status().commit();
        boolean isRead = wasRead.getAndSet(false) || isWatched.getAsBoolean();
        unreadPeriods = isRead ? 0 : Math.min(UNREAD_PERIODS, unreadPeriods + 1);
        if (unreadPeriods == UNREAD_PERIODS && commit - before >= COMMITS_MIN) {
            caughtUp.set(null);
            group.lazy(true);
        } else {
            CompletableFuture<?> _ = endLaziness();
        }
        lookLater(isWatched);
    }

    /** Records a reader. The future completes when the member is as recent as one that was never lazy; if not at once, then on its loop. */
    public CompletableFuture<?> read() {
        if (!wasRead.get()) {
            wasRead.set(true);
        }
        return endLaziness();
    }

    private CompletableFuture<?> endLaziness() {
        while (true) {
            CompletableFuture<Boolean> known = caughtUp.get();
            if (known != null) {
                return known;
            }
            CompletableFuture<Boolean> next = new CompletableFuture<>();
            if (caughtUp.compareAndSet(null, next)) {
                loop.execute(() -> catchUp(next));
                return next;
            }
        }
    }

    private void catchUp(CompletableFuture<Boolean> done) {
        group.lazy(caughtUp.get() == null); // Lazy again, if a period has ended meanwhile.
        loop.schedule(() -> done.complete(false), CATCH_UP_NANOS_MAX);
        CompletableFuture<?> _ = node.readIndex(loop).thenRun(() -> done.complete(true));
    }
}
