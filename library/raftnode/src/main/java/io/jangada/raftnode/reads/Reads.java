// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.reads;

import io.jangada.raft.DropReason;
import io.jangada.raft.ReadOutcome;
import io.jangada.raft.ReadState;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.storage.Storage;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.QueryResult;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.loops.ApplyLoop;
import io.jangada.raftnode.loops.GroupClock;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.state.AppliedIndex;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The reads of a group on this member, for each {@link Consistency}. The apply loop permits a
 * read and runs its query, or the read is refused. Any thread may begin a read; the other methods belong to the node loop.
 */
public final class Reads implements GroupPart {
    private static final long ANY = Long.MAX_VALUE;
    private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();

    /** A read that waits until an entry is applied. */
    private record Waiting(Reads owner, CompletableFuture<ReadResult> permit,
            long deadlineTick) implements AppliedIndex.Waiter {
        @Override
        public void ready(long index) {
            owner.permit(permit);
        }

        @Override
        public boolean isOver() {
            return permit.isDone();
        }
    }

    /** The time when a read began, and the number of suspensions of the machine before it. */
    private record Moment(long suspensions, long nanos) {}

    private final Group group;
    private final Inbox inbox;
    private final ApplyLoop applyLoop;
    private final QueuedReads queued;
    private final Storage storage;
    private final ReadRounds rounds;
    private final AppliedIndex applier;
    private final GroupClock clock;
    private final BooleanSupplier hasLoss;
    private final long timeoutTicks;
    private final AtomicInteger waitingCount = new AtomicInteger();
    private final AtomicBoolean refreshing = new AtomicBoolean();
    /** In the order of their deadlines. Node loop. */
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>(0);
    /** When the newest confirmed read began. Written by the apply loop, read by any thread. */
    private volatile @Nullable Moment confirmed;

    /**
     * @param run a random number for this start of the group
     * @param hasLoss whether this member has lost data, so that its state proves nothing; thread-safe
     */
    public Reads(Group group, Inbox inbox, ApplyLoop applyLoop, Storage storage,
            AppliedIndex applier, GroupClock clock, long run, BooleanSupplier hasLoss) {
        this.hasLoss = hasLoss;
        this.group = group;
        this.inbox = inbox;
        this.applyLoop = applyLoop;
        queued = new QueuedReads(group, inbox, applyLoop, this::permit, this::refuse);
        this.storage = storage;
        rounds = new ReadRounds(inbox::post, this::askCore, applier, run,
                group.config().limits().pendingReadsMax(),
                group.ticksIn(RETRY_NANOS));
        this.applier = applier;
        this.clock = clock;
        timeoutTicks = group.ticksIn(group.config().proposalTimeout().toNanos());
    }

    /** The number of reads without a result. */
    public int count() {
        return rounds.count() + waitingCount.get();
    }

    /** Waits until the state machine is as recent as {@code how} demands. */
    public CompletableFuture<ReadResult> read(Consistency how) {
        CompletableFuture<ReadResult> permit = new GuardedFuture<>();
        begin(how, permit);
        return permit;
    }

    /**
     * Runs {@code query} on the apply loop, once the state machine is as recent as {@code how}
     * demands.
     */
    public <T extends @Nullable Object> CompletableFuture<QueryResult<T>> read(Consistency how,
            Supplier<? extends T> query) {
        CompletableFuture<ReadResult> permit = new GuardedFuture<>();
        /*
         * This is chained before the read begins, so that the query runs on the thread that permits
         * the read.
         */
        CompletableFuture<QueryResult<T>> answer = permit.thenApply(result -> switch (result) {
            case ReadResult.Ready(long index) -> new QueryResult.Answered<>(query.get(), index);
            case ReadResult.Refused(DropReason reason, long leader) ->
                new QueryResult.Refused<>(reason, leader);
        });
        begin(how, permit);
        return answer;
    }

    /** Waits until a read is linearizable, but not for the apply loop's turn. Any thread may complete the future. */
    public CompletableFuture<ReadResult> readIndex() {
        CompletableFuture<ReadResult> permit = new GuardedFuture<>();
        begin(permit, () -> joinRound(permit, ReadRounds.Need.APPLIED_INDEX));
        return permit;
    }

    /** Waits until a quorum has confirmed the leader, but not for the state machine. Any thread may complete the future. */
    public CompletableFuture<ReadResult> confirmLeader() {
        CompletableFuture<ReadResult> permit = new GuardedFuture<>();
        begin(permit, () -> joinRound(permit, ReadRounds.Need.QUORUM));
        return permit;
    }

    private void begin(Consistency how, CompletableFuture<ReadResult> permit) {
        begin(permit, switch (how) {
            case Consistency.Linearizable _ -> () -> linearizable(permit);
            case Consistency.Stale stale -> () -> stale(stale, permit);
        });
    }

    private void begin(CompletableFuture<ReadResult> permit, Runnable read) {
        if (group.status().isRemoved()) {
            refuse(permit, DropReason.NOT_A_MEMBER);
            return;
        }
        read.run();
        if (group.isStopped()) {
            refuse(permit, DropReason.STOPPED);
        }
    }

    private void linearizable(CompletableFuture<ReadResult> permit) {
        Moment asked = new Moment(clock.suspensions(), clock.beginNanos());
        CompletableFuture<?> _ = permit.thenAccept(result -> {
            if (result instanceof ReadResult.Ready) {
                applyLoop.progressed();
                confirmed(asked);
            }
        });
        joinRound(permit, ReadRounds.Need.APPLY_LOOP);
    }

    private void joinRound(CompletableFuture<ReadResult> permit, ReadRounds.Need need) {
        rounds.read(new ReadRounds.Read(permit, group.status().requestTick() + timeoutTicks, need),
                group.status().leader());
    }

    private void confirmed(Moment asked) {
        Moment before = confirmed;
        if (before == null || asked.nanos() - before.nanos() > 0) {
            confirmed = asked;
        }
    }

    private void stale(Consistency.Stale how, CompletableFuture<ReadResult> permit) {
        long lagNanosMax = nanosOf(how.maxLag());
        long lagNanos = lagNanosMax == ANY ? 0 : lagNanos();
        if (lagNanos <= lagNanosMax) {
            if (lagNanos > lagNanosMax / 2) {
                refresh();
            }
            await(how.minIndex(), permit);
        } else if (group.status().leader() == 0) {
            refuse(permit, DropReason.NO_LEADER);
        } else {
            CompletableFuture<ReadResult> round = new CompletableFuture<>();
            CompletableFuture<?> _ = round.thenAccept(result -> {
                switch (result) {
                    case ReadResult.Ready _ -> await(how.minIndex(), permit);
                    case ReadResult.Refused refused -> permit.complete(refused);
                }
            });
            linearizable(round);
        }
    }

    /**
     * Unlimited if the machine was suspended since the last confirmed read, because the clock may
     * have stood still.
     */
    private long lagNanos() {
        Moment newest = confirmed;
        long nowNanos = clock.nanos();
        return newest == null || newest.suspensions() != clock.suspensions()
                ? Long.MAX_VALUE
                : nowNanos - newest.nanos();
    }

    private static long nanosOf(Duration lag) {
        return lag.compareTo(Duration.ofNanos(ANY)) >= 0 ? ANY : lag.toNanos();
    }

    /** Asks the leader in advance, so that later reads need not wait for it. */
    private void refresh() {
        if (refreshing.compareAndSet(false, true)) {
            CompletableFuture<ReadResult> round = new CompletableFuture<>();
            CompletableFuture<?> _ = round.thenAccept(_ -> refreshing.set(false));
            linearizable(round);
        }
    }

    private void await(long index, CompletableFuture<ReadResult> permit) {
        if (waitingCount.incrementAndGet() > group.config().limits().pendingReadsMax()) {
            waitingCount.decrementAndGet();
            refuse(permit, DropReason.OVERLOADED);
            return;
        }
        CompletableFuture<?> _ = permit
                .whenComplete((_, _) -> waitingCount.decrementAndGet());
        if (applier.index() >= index) {
            queued.add(permit);
        } else {
            inbox.post(new GroupEvent.Call(() -> waitFor(index, permit),
                    () -> refuse(permit, DropReason.STOPPED)));
        }
    }

    /** Lets a stale read wait until {@code index} is applied. */
    private void waitFor(long index, CompletableFuture<ReadResult> permit) {
        Waiting added = new Waiting(this, permit, group.status().requestTick() + timeoutTicks);
        waiting.add(added);
        applier.await(index, added);
    }

    /** Ends a stale read. Runs on the apply loop. */
    private void permit(CompletableFuture<ReadResult> permit) {
        if (group.isStopped()) {
            refuse(permit, DropReason.STOPPED);
        } else if (group.status().isRemoved()) {
            refuse(permit, DropReason.NOT_A_MEMBER);
        } else if (hasLoss.getAsBoolean()) {
            refuse(permit, DropReason.LAGGING);
        } else {
            applyLoop.progressed();
            permit.complete(new ReadResult.Ready(applier.index()));
        }
    }

    private void refuse(CompletableFuture<ReadResult> permit, DropReason reason) {
        permit.complete(new ReadResult.Refused(reason, group.status().leader()));
    }

    /** Refuses the reads that have timed out. */
    @Override
    public void tick(long nowTick) {
        long _ = clock.nanos(); // Notices a suspension of the machine before somebody can set the wall clock.
        rounds.tick(group.status().requestTick(), group.status().leader());
        boolean isAnyLate = false;
        while (!waiting.isEmpty() && (waiting.getFirst().permit().isDone()
                || waiting.getFirst().deadlineTick() <= group.status().requestTick())) {
            Waiting over = waiting.removeFirst();
            if (!over.permit().isDone()) {
                refuse(over.permit(), DropReason.LAGGING);
                isAnyLate = true;
            }
        }
        if (isAnyLate) {
            applier.forgetOver();
        }
    }

    @Override
    public boolean isIdle() {
        return count() == 0;
    }

    @Override
    public void leaderChanged(long leader) {
        if (leader != 0) {
            rounds.leaderKnown();
            compareLogs();
        }
    }

    /* A short log may come from a backup that only this member has restored, and so contradict the other members' logs. A read discovers
     * this. It must happen early: later, the leader's log is longer than the commit index of this member, and the leader counts its
     * acknowledgements. */
    private void compareLogs() {
        long last = storage.lastIndex();
        if (last > Generations.BOOTSTRAP.index() && storage.firstIndex() > last) {
            CompletableFuture<?> _ = read(Consistency.LINEARIZABLE);
        }
    }

    private void askCore(Bytes context) {
        group.node().readIndex(context, outcome -> {
            if (outcome instanceof ReadOutcome.Dropped dropped) {
                dropped(context, dropped.reason());
            }
        });
    }

    /** Takes the index that a quorum has confirmed. */
    public void indexKnown(ReadState read) {
        rounds.confirmed(read);
    }

    /** Records that the core has dropped a request. */
    public void dropped(Bytes context, DropReason reason) {
        if (reason == DropReason.ANOTHER_LOG) {
            inbox.fail(new IllegalStateException("member " + Long.toHexString(group.memberId())
                    + " has committed more entries of group " + group.id()
                    + " than its leader: it has the log of another cluster. This can happen if a backup was"
                    + " restored on this member alone; check this member's data directory"));
        }
        rounds.dropped(context);
    }

    /** Refuses all reads, because the group stops. */
    @Override
    public void stop() {
        rounds.stop();
        queued.stop();
        waiting.forEach(one -> refuse(one.permit(), DropReason.STOPPED));
        waiting.clear();
    }
}
