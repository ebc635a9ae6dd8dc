// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.apply;

import io.jangada.raft.StorageApply;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Invariant;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.GroupLimits;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.loops.ApplyLoop;
import io.jangada.raftnode.loops.OwnCode;
import io.jangada.raftnode.protocol.internal.ConfChangeEntries;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.raftnode.state.Agreement;
import io.jangada.raftnode.state.AppliedIndex;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.state.ReceivedSnapshot;
import io.jangada.raftnode.state.SkippedEntries;
import io.jangada.raftnode.storage.WalWriter;
import io.jangada.raftnode.trace.Timeline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives committed entries to a group's state machine, on the apply loop. It takes all entries that
 * wait, forms batches as large as possible, and reports the results. A change of membership ends a
 * batch: the core first puts it into force on the node loop, and then the apply loop continues.
 * Belongs to the apply loop. Any thread may call the methods that are not private.
 *
 * @param <R> the result of a command
 */
public final class EntryApplier<R> implements AppliedIndex {
    private static final Logger LOGGER = System.getLogger(EntryApplier.class.getName());
    private static final Comparator<Wait> BY_INDEX = Comparator.comparingLong(Wait::index);

    /** Answers the proposers. The apply loop calls it directly, so that a result need not wait for the node loop. */
    public interface Answers<R> {
        /** The state machine has applied the commands in {@code entries}, each in an {@link Envelope}. */
        void applied(List<Entry> entries, List<R> results);

        /** The state machine has received {@code change}. */
        void changed(EntryId id, ConfChange change, ConfState result);

        /** The state machine does not get the entry at {@code index}, as configured. */
        void skipped(long index);
    }

    private sealed interface Work {}

    private record Entries(StorageApply apply) implements Work {}

    private record Restore(ReceivedSnapshot file) implements Work {}

    private record Clear(Runnable then) implements Work {}

    private record Wait(long index, Waiter waiter) {}

    private final StateMachine<R> machine;
    private final ApplyLoop loop;
    private final GroupLimits limits;
    private final SkippedEntries skipped;
    private final Agreement agreement;
    private final Group group;
    private final Inbox inbox;
    private final WalWriter writer;
    private final Answers<R> answers;
    private final Timeline timeline;
    private final Queue<Work> work = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicBoolean isTrimQueued = new AtomicBoolean();
    /** Guarded by the lock of this object. */
    private PriorityQueue<Wait> waits = new PriorityQueue<>(1, BY_INDEX);
    /** The entries of the next batch. */
    private final ArrayList<Entry> commands = new ArrayList<>();
    private final ArrayList<StorageApply> done = new ArrayList<>();
    /** Written by the apply loop when the state machine throws an exception; read by any thread. */
    private volatile @Nullable CommandBatch failed;
    /** Written by any thread, read by the apply loop. */
    private volatile long batchEndIndex = -1;
    private long commandBytes;
    private @Nullable StorageApply current;
    private int position;
    private long reached;
    private boolean blocked;
    /** Whether the state machine has a state that {@link #clear} has given up. */
    private boolean hasOldState;
    /** The thread inside {@code apply}. Not volatile: a thread can find itself here only by its own write. */
    private @Nullable Thread applying;
    /**
     * Written by the apply loop after the state machine has applied the entries; read by any
     * thread.
     */
    private volatile long applied;

    public EntryApplier(Group group, Inbox inbox, StateMachine<R> machine, ApplyLoop loop,
            long appliedIndex, Agreement agreement, WalWriter writer, Answers<R> answers,
            Timeline timeline) {
        this.group = group;
        this.inbox = inbox;
        this.machine = machine;
        this.loop = loop;
        this.agreement = agreement;
        this.writer = writer;
        this.answers = answers;
        this.timeline = timeline;
        limits = group.config().limits();
        skipped = group.skipped();
        applied = appliedIndex;
        reached = appliedIndex;
    }

    /** The batch for which the state machine has thrown an exception; empty if it has thrown none. Any thread. */
    public Optional<CommandBatch> failed() {
        return Optional.ofNullable(failed);
    }

    /** The index of the last applied entry. */
    @Override
    public long index() {
        return applied;
    }

    /** Queues committed entries. They wait for {@link #wake}, or for a caller of {@link #await}. */
    void queue(StorageApply apply) {
        work.offer(new Entries(apply));
    }

    /** Whether a caller of {@link #await} waits. */
    boolean isAwaited() {
        synchronized (this) {
            return !waits.isEmpty();
        }
    }

    /** Queues the replacement of the state by {@code file}. */
    public void restore(ReceivedSnapshot file) {
        work.offer(new Restore(file));
        wake();
    }

    /**
     * Gives up the state, so that a snapshot of any index replaces it. The apply loop must have no entries.
     *
     * @param then runs on the node loop afterwards
     */
    public void clear(Runnable then) {
        work.offer(new Clear(then));
        wake();
    }

    /** Lets the apply loop work off the queue. */
    void wake() {
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            loop.execute(this::drain);
        }
    }

    /** Calls {@code waiter} once {@code index} is applied. */
    @Override
    public void await(long index, Waiter waiter) {
        synchronized (this) { // Each wait as a task of the loop would pile up if the loop hangs.
            waits.add(new Wait(index, waiter));
        }
        if (applied >= index || !work.isEmpty()) {
            // Otherwise, the loop checks the waits after it has raised the index.
            wake();
        }
    }

    /** Lets a batch end at {@code index}, so that a waiter for it finds the state of exactly that entry. Replaces an earlier index. Any thread. */
    public void endBatchAt(long index) {
        batchEndIndex = index;
    }

    /** Removes the waiters that no longer wait. */
    @Override
    public void forgetOver() {
        synchronized (this) {
            waits.removeIf(one -> one.waiter().isOver());
        }
    }

    private @Nullable Wait nextReady() {
        synchronized (this) {
            Wait first = waits.peek();
            return first != null && first.index() <= applied ? waits.remove() : null;
        }
    }

    /** Takes a snapshot of the state between two batches, and calls {@code then} with it in the background. If that throws, calls {@code failed}. */
    public void takeState(Consumer<StateSnapshot> then, Consumer<Exception> failed) {
        loop.execute(() -> takeStateNow(then, failed));
    }

    /** Like {@link #takeState}, for the state at {@link #index}. Only for the apply loop. */
    public void takeStateNow(Consumer<StateSnapshot> then, Consumer<Exception> failed) {
        Runnable take = () -> OwnCode.attempt(machine::snapshot, failed)
                .ifPresent(state -> loop.executeBeside(() -> then.accept(state)));
        if (loop.savesAside()) {
            loop.saveAside(take, this::drain);
        } else {
            take.run();
        }
    }

    /** Frees the memory that large batches and many waiters have needed. Any thread. */
    public void trim() {
        if (isTrimQueued.compareAndSet(false, true)) {
            loop.execute(this::trimNow);
        }
    }

    private void trimNow() {
        isTrimQueued.set(false);
        commands.trimToSize();
        done.trimToSize();
        synchronized (this) {
            waits = new PriorityQueue<>(waits);
        }
    }

    private void drain() {
        scheduled.set(false);
        long before = applied;
        while (!blocked && !loop.hasAside()) {
            if (current != null) {
                applyCurrent(current);
                continue;
            }
            if (applied > before && !work.isEmpty()) {
                wake(); // Otherwise a group that always has entries would keep its thread.
                return;
            }
            Work next = work.poll();
            if (next == null) {
                break;
            }
            switch (next) {
                case Entries(StorageApply apply) -> {
                    current = apply;
                    position = 0;
                }
                case Restore(ReceivedSnapshot file) -> restoreNow(file);
                case Clear(Runnable then) -> clearNow(then);
            }
        }
        flush();
    }

    private void applyCurrent(StorageApply apply) {
        List<Entry> entries = apply.entries();
        while (position < entries.size()) {
            Entry entry = entries.get(position);
            if (entry.index() <= reached) {
                // The core repeats entries after a restart; the state has this one.
                position++;
                continue;
            }
            Invariant.check(entry.index() == reached + 1,
                    "the entries to apply are not consecutive: index %s follows index %s",
                    entry.index(), reached);
            if (reached == batchEndIndex) {
                flush();
            }
            if (loop.hasAside()) {
                return;
            }
            if (entry.type() != EntryType.NORMAL) {
                flush();
                putIntoForce(entry);
                return;
            }
            gather(entry);
            position++;
            reached = entry.index();
        }
        done.add(apply);
        current = null;
    }

    private void gather(Entry logged) {
        Envelope.check(logged.data(), logged.id());
        Entry entry = logged;
        if (!logged.data().isEmpty() && skipped.skips(logged.id())) {
            answers.skipped(logged.index());
            LOGGER.log(Level.WARNING,
                    "entry skipped, because GroupConfig.skippedEntries lists it" + group.logFields()
                            + " index=" + logged.index()
                            + " term=" + logged.term());
            entry = skipped.standIn(logged);
        }
        if (entry.data().isEmpty()) {
            return; // Each leader begins its term with an empty entry.
        }
        agreement.check(entry);
        int bodyBytes = entry.data().size() - Envelope.HEADER_BYTES;
        if (!commands.isEmpty() && (commands.size() >= limits.applyBatchCountMax()
                || commandBytes + bodyBytes > limits.applyBatchBytesMax())) {
            flush();
        }
        commands.add(entry);
        commandBytes += bodyBytes;
    }

    private void putIntoForce(Entry entry) {
        blocked = true;
        ConfChange change = ConfChangeEntries.open(entry);
        Envelope.check(change.context(), entry.id());
        inbox.post(new GroupEvent.ChangeCommitted(entry.id(), change));
    }

    /** Continues with the change of membership at which the apply loop waits. The core has it now. */
    public void inForce(GroupEvent.ChangeCommitted committed, ConfState result) {
        loop.execute(() -> applyChange(committed.id(), committed.change(), result));
    }

    private void applyChange(EntryId id, ConfChange change, ConfState result) {
        ConfChange plain = ConfChangeEntries.plain(change);
        machine.applyConfChange(id, plain, result);
        blocked = false;
        position++;
        reached = id.index();
        applied = reached;
        answers.changed(id, change, result);
        /* If all members crash and forget that this change is committed, they need a quorum of the voters before it. One of those may
         * be gone by then, although the present voters have a quorum. */
        writer.forceCommits();
        group.observers().tell(one -> one.membershipChanged(result, Optional.of(plain)));
        drain();
    }

    /** Applies the gathered commands and reports the results. */
    private void flush() {
        if (loop.hasAside()) {
            return; // A save must find the state for which it was asked. The loop drains again after it.
        }
        for (int begin = 0; begin < commands.size();) {
            begin += applyFrom(begin);
        }
        commands.clear();
        commandBytes = 0;
        applied = Math.max(applied, reached);
        skipped.appliedTo(applied);
        for (Wait wait = nextReady(); wait != null; wait = nextReady()) {
            wait.waiter().ready(wait.index());
        }
        if (!done.isEmpty()) {
            List<StorageApply> finished = List.copyOf(done);
            done.clear();
            finished.forEach(apply -> loop.dealtWith(apply.entries().size()));
            inbox.post(new GroupEvent.Applied(finished, applied));
        }
    }

    /**
     * Gives the commands from {@code begin} on to the state machine, and reports the results.
     * Returns how many of them the state machine has applied.
     */
    private int applyFrom(int begin) {
        CommandBatch batch = new CommandBatch(commands, begin, loop);
        timeline.applying(commands.getLast().index());
        List<R> results = apply(batch);
        int count = results.size();
        Invariant.check(count > 0 && count <= batch.size(),
                "the state machine returned %s results for %s"
                        + " commands, but must return one result for each applied command",
                count, batch.size());
        for (int i = begin; i < begin + count; i++) {
            agreement.applied(commands.get(i));
        }
        applied = commands.get(begin + count - 1).index();
        timeline.applied(applied);
        answers.applied(commands.subList(begin, begin + count), results);
        return count;
    }

    private List<R> apply(CommandBatch batch) {
        boolean isApplied = false;
        applying = Thread.currentThread();
        try {
            List<R> results = machine.apply(batch);
            isApplied = true;
            return results;
        } finally {
            applying = null;
            if (!isApplied) {
                failed = batch;
            }
        }
    }

    /** Whether the caller is inside the state machine's {@code apply}. Any thread. */
    public boolean isApplyingOnThisThread() {
        return Thread.currentThread().equals(applying);
    }

    private void clearNow(Runnable then) {
        hasOldState |= applied > 0;
        reached = 0;
        applied = 0;
        skipped.restored(0);
        agreement.clear();
        inbox.post(then);
    }

    private void restoreNow(ReceivedSnapshot file) {
        flush();
        AppliedState at = file.at();
        if (at.index() <= applied) {
            inbox.post(new GroupEvent.Restored(at, false));
        } else if (loop.mayRestoreAside(applied > 0 || hasOldState)) {
            blocked = true;
            loop.restoreAside(() -> replaceState(file), () -> {
                blocked = false;
                restored(at);
                drain();
            });
        } else {
            replaceState(file);
            restored(at);
        }
    }

    private void replaceState(ReceivedSnapshot file) {
        try {
            file.restoreInto(machine);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "failed to restore the state machine from snapshot " + file, e);
        }
    }

    private void restored(AppliedState at) {
        reached = at.index();
        applied = reached;
        skipped.restored(applied);
        group.observers().tell(one -> one.restored(at));
        group.observers().tell(one -> one.membershipChanged(at.confState(), Optional.empty()));
        flush();
        inbox.post(new GroupEvent.Restored(at, true));
    }
}
