// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.reads;

import io.jangada.raft.BasicStatus;
import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.QueryResult;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.WaitResult;
import io.jangada.raftnode.sessions.KeySignals;
import io.jangada.raftnode.state.Alarm;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The callers that wait on this member until the state signals a key. A wait ends with a read, which gives it the checks and the index of
 * a read. After a signal, that read waits until the entry is applied. At the deadline, the read is linearizable, so a member that is cut off
 * never reports that nothing has changed. Waits that end together share one read. They need no ticks, so the group may sleep.
 *
 * <p>Thread-safe: one lock guards the open waits, and nothing is called while it is held.
 */
public final class KeyWaits implements GroupPart {

    /**
     * A wait for a signal of {@code key} after {@code afterIndex}.
     *
     * @param mayMove whether the caller can ask another member. This one then refuses the wait once it has had no leader, or has applied
     *     none of its committed entries, for an election timeout
     */
    public record Request(Bytes key, long afterIndex, long withinNanos, boolean mayMove) {}

    private static final class Wait implements KeySignals.Waiter, Comparable<Wait> {
        private final Request request;
        private final long deadlineNanos;
        private final long number;
        private final Consumer<QueryResult<WaitResult>> caller;

        Wait(Request request, long deadlineNanos, long number,
                Consumer<QueryResult<WaitResult>> caller) {
            this.request = request;
            this.deadlineNanos = deadlineNanos;
            this.number = number;
            this.caller = caller;
        }

        @Override
        public Bytes key() {
            return request.key();
        }

        @Override
        public long afterIndex() {
            return request.afterIndex();
        }

        @Override
        public int compareTo(Wait that) {
            int byDeadline = Long.signum(deadlineNanos - that.deadlineNanos);
            return byDeadline != 0 ? byDeadline : Long.compare(number, that.number);
        }
    }

    private final Group group;
    private final Inbox inbox;
    private final Reads reads;
    private final KeySignals signals;
    private final Alarm alarm;
    /** All waits without a result. */
    private final Set<Wait> open = new LinkedHashSet<>();
    /** Those of them whose deadline has not passed. */
    private final TreeSet<Wait> byDeadline = new TreeSet<>();
    private long count;
    /** The applied index at the last tick, and for how many ticks it has stood still behind the commit index. Node loop. */
    private long appliedIndex;
    private long stalledTicks;
    private final AtomicBoolean isLeaderCheckSet = new AtomicBoolean();

    public KeyWaits(Group group, Inbox inbox, Reads reads, KeySignals signals) {
        this.group = group;
        this.inbox = inbox;
        this.reads = reads;
        this.signals = signals;
        alarm = new Alarm(group, inbox, this::expire);
        signals.reportTo(this::signalled);
    }

    /** Begins a wait, whose result {@code caller} gets once, on any thread. The returned task drops the wait, which then has no result. */
    public Runnable begin(Request request, Consumer<QueryResult<WaitResult>> caller) {
        Wait wait = maybeOpen(request, caller);
        if (wait == null) {
            caller.accept(refusal(DropReason.OVERLOADED));
            return () -> {};
        }
        signals.add(wait);
        alarm.setWithin(request.withinNanos());
        if (group.isStopped()) {
            end(wait, refusal(DropReason.STOPPED));
        } else if (group.status().isRemoved()) {
            end(wait, refusal(DropReason.NOT_A_MEMBER));
        } else if (request.mayMove()) {
            leaderChanged(group.status().leader());
        }
        if (!isOpen(wait)) { // Another thread may have ended it before it was added.
            signals.remove(wait);
        }
        return () -> close(wait);
    }

    private synchronized @Nullable Wait maybeOpen(Request request,
            Consumer<QueryResult<WaitResult>> caller) {
        if (open.size() >= group.config().limits().pendingReadsMax()) {
            return null;
        }
        Wait wait = new Wait(request, group.nanos() + request.withinNanos(), count++, caller);
        open.add(wait);
        byDeadline.add(wait);
        return wait;
    }

    private synchronized boolean isOpen(Wait wait) {
        return open.contains(wait);
    }

    private void signalled(List<KeySignals.Waiter> waiters, long index) {
        afterRead(Consistency.atLeast(index), waiters.stream().map(Wait.class::cast).toList(),
                (_, applied) -> new WaitResult.MaybeChanged(applied));
    }

    private void expire() {
        List<Wait> expired = new ArrayList<>();
        long nowNanos = group.nanos();
        long delayNanos;
        synchronized (this) {
            while (!byDeadline.isEmpty() && byDeadline.first().deadlineNanos - nowNanos <= 0) {
                expired.add(byDeadline.removeFirst());
            }
            delayNanos = byDeadline.isEmpty() ? 0 : byDeadline.first().deadlineNanos - nowNanos;
        }
        if (delayNanos > 0) {
            alarm.setWithin(delayNanos);
        }
        if (!expired.isEmpty()) {
            // An index beyond the end of the log stems from another group, and would hide all signals up to it.
            afterRead(Consistency.LINEARIZABLE, expired,
                    (wait, applied) -> signals.remove(wait) && wait.afterIndex() <= applied
                            ? new WaitResult.Unchanged(applied)
                            : new WaitResult.MaybeChanged(applied));
        }
    }

    private void afterRead(Consistency how, List<Wait> waits,
            BiFunction<Wait, Long, WaitResult> result) {
        var _ = reads.read(how).thenAccept(read -> {
            for (Wait wait : waits) {
                end(wait, switch (read) {
                    case ReadResult.Ready(long index) ->
                        new QueryResult.Answered<>(result.apply(wait, index), index);
                    case ReadResult.Refused refused -> refusal(refused.reason());
                });
            }
        });
    }

    /** Any thread. */
    @Override
    public void leaderChanged(long leader) {
        if (leader == 0 && isLeaderCheckSet.compareAndSet(false, true)) {
            inbox.schedule(this::checkLeader,
                    group.config().tick().toNanos() * group.config().electionTimeoutTicks());
        }
    }

    private void checkLeader() {
        isLeaderCheckSet.set(false);
        if (group.status().leader() == 0) {
            sendElsewhere(DropReason.NO_LEADER);
        }
    }

    private void sendElsewhere(DropReason reason) {
        all().stream().filter(wait -> wait.request.mayMove())
                .forEach(wait -> end(wait, refusal(reason)));
    }

    /** A member that was removed, or does not apply, makes no signals. It does not sleep while it has entries to apply. */
    @Override
    public void tick(long nowTick) {
        BasicStatus status = group.core().basicStatus();
        boolean isStalled = status.applied() == appliedIndex
                && appliedIndex < status.hardState().commit();
        appliedIndex = status.applied();
        stalledTicks = isStalled ? stalledTicks + 1 : 0;
        if (stalledTicks >= group.config().electionTimeoutTicks()) {
            sendElsewhere(DropReason.LAGGING);
        }
        if (group.status().isRemoved()) {
            all().forEach(wait -> end(wait, refusal(DropReason.NOT_A_MEMBER)));
        }
    }

    @Override
    public void stop() {
        all().forEach(wait -> end(wait, refusal(DropReason.STOPPED)));
    }

    private synchronized List<Wait> all() {
        return List.copyOf(open);
    }

    private QueryResult<WaitResult> refusal(DropReason reason) {
        return new QueryResult.Refused<>(reason, group.status().leader());
    }

    private void end(Wait wait, QueryResult<WaitResult> result) {
        if (close(wait)) {
            wait.caller.accept(result);
        }
    }

    /** Returns whether the wait was still open. */
    private boolean close(Wait wait) {
        boolean wasOpen;
        synchronized (this) {
            wasOpen = open.remove(wait);
            byDeadline.remove(wait);
        }
        signals.remove(wait);
        return wasOpen;
    }
}
