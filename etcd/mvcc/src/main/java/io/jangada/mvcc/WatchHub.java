// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import io.jangada.mvcc.Watch.State;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Sends the store's changes to watchers.
 *
 * <p>Threads: everything belongs to one loop, the given executor, which also calls the listeners.
 * Only {@link #committed} and {@link #restored} belong to the apply loop. A bounded mailbox
 * connects the two.
 *
 * <p>No watcher misses an event or gets one twice:
 * <ol>
 * <li>{@link #revision} is the last revision that the hub has offered. If a watcher's next revision
 * is higher, the watcher is synced: all its further events will come through the mailbox.
 * <li>Every other watcher reads whole revisions from history until it is synced. Watchers that need
 *     the same part share one read. History may be ahead of the mailbox; the hub then skips the
 *     mailbox's events before the watcher's next revision.
 * <li>If the mailbox is full, or a transaction was too large to keep the previous key-values, the
 * hub drops the mailbox's content and only notes a gap. All watchers then read the gap from
 * history.
 * <li>If a watcher declines a batch, it goes back to the start of that batch, and later reads it
 * from history.
 * </ol>
 */
public final class WatchHub implements CommitListener {
    private final MvccStore store;
    private final Executor loop;
    private final WatchLimits limits;
    private final WatchIndex syncedIndex = new WatchIndex();
    private final Set<Watch> synced = new LinkedHashSet<>();
    private final Set<Watch> unsynced = new LinkedHashSet<>();
    private final Set<Watch> stalled = new LinkedHashSet<>();
    private final RecentHistory history;
    private final AtomicReference<@Nullable Pending> mailbox = new AtomicReference<>();
    private long revision;
    private boolean catchUpScheduled;
    private boolean closed;
    /** Whether the hub is calling listeners, which may call the hub. */
    private boolean offering;
    private long eventsTold;
    /**
     * Whether there may be watchers. If not, commits do not wake the loop. Written by the loop,
     * read also by the apply loop.
     */
    private volatile boolean isWatched;
    /** Written by the loop, read by any thread. */
    private volatile WatchFigures figures = WatchFigures.NONE;

    /** Commits that wait for the loop, the newest first. An empty list of changes means a gap. */
    private record Pending(@Nullable Pending earlier, List<RevisionEvents> changes, long revision,
            int events, long bytes) {
        static Pending gap(long revision) {
            return new Pending(null, List.of(), revision, 0, 0);
        }

        Pending {
            changes = List.copyOf(changes);
        }
    }

    private WatchHub(MvccStore store, Executor loop, WatchLimits limits) {
        this.store = store;
        this.loop = loop;
        this.limits = limits;
        this.history = new RecentHistory(limits.history());
        this.revision = store.revision();
    }

    /**
     * Creates a hub that listens to {@code store} from now on. Call this before the store's first
     * batch, or on the apply loop.
     *
     * @param loop runs its tasks one at a time, in order, and never inside {@code execute}
     */
    public static WatchHub attach(MvccStore store, Executor loop, WatchLimits limits) {
        WatchHub hub = new WatchHub(store, loop, limits);
        store.listen(hub);
        return hub;
    }

    /** The revision up to which every synced watcher has been offered all events. */
    public long revision() {
        return isWatched ? revision : Math.max(revision, store.revision());
    }

    /** The number of watchers. */
    public int watchCount() {
        return synced.size() + unsynced.size() + stalled.size();
    }

    /**
     * The number of watchers that are not synced, because they are catching up or have declined a
     * batch.
     */
    public int unsyncedCount() {
        return unsynced.size() + stalled.size();
    }

    /** The current load. Any thread. */
    public WatchFigures figures() {
        Pending waiting = mailbox.get();
        return figures.withPending(waiting == null ? 0 : waiting.events);
    }

    private void publish() {
        figures = new WatchFigures(watchCount(), unsyncedCount(), eventsTold, 0);
        if (unsyncedCount() == 0) {
            history.clear();
        }
    }

    /** Registers a watcher. This call does not call its listener, but may call others. */
    public Watch register(WatchRequest request, WatchListener listener) {
        if (closed) {
            throw new IllegalStateException("watch hub is closed");
        }
        // Set the flag before reading the mailbox. The apply loop writes the mailbox before it
        // reads the flag, so one of the two sees the other's write.
        isWatched = true;
        // The hub must know the store's current revision to see whether the watcher starts in the
        // past, where history may be compacted.
        drain();
        long next = request.startRevision() == 0
                ? Math.max(revision, store.revision()) + 1
                : request.startRevision();
        Watch watch = new Watch(this, request, listener, next);
        settle(watch);
        publish();
        return watch;
    }

    /**
     * Ends all watchers without notifying their listeners, and ends all work. Call this before you
     * close the store. Tasks that still wait on the loop then do nothing.
     */
    public void close() {
        closed = true;
        for (Set<Watch> watches : List.of(synced, unsynced, stalled)) {
            List.copyOf(watches).forEach(this::cancel);
        }
    }

    void cancel(Watch watch) {
        leave(watch);
        watch.become(State.ENDED);
        publish();
    }

    /*
     * Resumes a stalled watcher. During an offer this is deferred, because the watchers' next
     * revisions are not settled yet.
     */
    void resume(Watch watch) {
        if (offering) {
            loop.execute(() -> resume(watch));
        } else if (watch.state() == State.STALLED) {
            leave(watch);
            settle(watch);
            publish();
        }
    }

    @Override
    public void committed(List<RevisionEvents> changes, long atRevision) {
        if (!changes.isEmpty()) {
            post(changes, atRevision);
        }
    }

    @Override
    public void restored(long atRevision) {
        loop.execute(history::clear);
        post(List.of(), atRevision);
    }

    private void post(List<RevisionEvents> changes, long atRevision) {
        int events = 0;
        long bytes = 0;
        boolean isWhole = true;
        for (RevisionEvents change : changes) {
            events += change.events().size();
            for (Event event : change.events()) {
                bytes += event.bytes();
                isWhole &= event.previousChange().isEmpty();
            }
        }
        List<RevisionEvents> kept = isWhole ? changes : List.of();
        while (true) {
            Pending before = mailbox.get();
            Pending after = joined(before, kept, atRevision, events, bytes);
            if (mailbox.compareAndSet(before, after)) {
                if (before == null && isWatched) {
                    loop.execute(this::told);
                }
                return;
            }
        }
    }

    private Pending joined(@Nullable Pending before, List<RevisionEvents> changes,
            long atRevision, int events, long bytes) {
        if (!isWatched || changes.isEmpty() || (before != null && before.changes.isEmpty())) {
            return Pending.gap(atRevision);
        }
        int allEvents = events + (before == null ? 0 : before.events);
        long allBytes = bytes + (before == null ? 0 : before.bytes);
        boolean isFull = allEvents > limits.pendingEventsMax()
                || allBytes > limits.pendingBytesMax();
        return isFull
                ? Pending.gap(atRevision)
                : new Pending(before, changes, atRevision, allEvents, allBytes);
    }

    private void told() {
        drain();
        isWatched = watchCount() > 0;
    }

    private void drain() {
        Pending newest = offering ? null : mailbox.getAndSet(null);
        if (newest == null) {
            return;
        }
        if (newest.changes.isEmpty()) {
            skipTo(newest.revision);
            publish();
            return;
        }
        List<Watch> concerned = new ArrayList<>();
        List<Pending> inOrder = new ArrayList<>();
        for (Pending commit = newest; commit != null; commit = commit.earlier) {
            inOrder.add(commit);
        }
        for (Pending commit : inOrder.reversed()) {
            gather(commit.changes, syncedIndex, concerned);
        }
        revision = newest.revision;
        offer(concerned, revision);
    }

    private void offer(List<Watch> concerned, long atRevision) {
        offering = true;
        try {
            for (Watch watch : concerned) {
                int gathered = watch.gatheredCount();
                int taken = watch.offer(atRevision, limits.batchBytesMax());
                eventsTold += taken;
                if (taken < gathered) {
                    stall(watch);
                }
            }
        } finally {
            offering = false;
        }
        publish();
    }

    private static void gather(List<RevisionEvents> changes, WatchIndex index,
            List<Watch> concerned) {
        for (RevisionEvents change : changes) {
            for (Event event : change.events()) {
                index.forEach(event.keyValue().key(), watch -> {
                    if (watch.wants(event) && watch.gather(event)) {
                        concerned.add(watch);
                    }
                });
            }
        }
    }

    /** Skips a gap. The watchers that were synced must read it from history. */
    private void skipTo(long toRevision) {
        long before = revision;
        revision = toRevision;
        for (Watch watch : List.copyOf(synced)) {
            leave(watch);
            watch.nextRevisionTo(before + 1);
            settle(watch);
        }
    }

    private void catchUp() {
        catchUpScheduled = false;
        if (unsynced.isEmpty()) {
            return; // The last watcher may have left meanwhile, and the store may be closed.
        }
        try (ReadView view = store.view()) {
            endLate(view.compactRevision());
            if (!unsynced.isEmpty()) {
                long from = unsynced.iterator().next().nextRevision();
                catchUp(history.at(from, view), view);
            }
        }
        scheduleCatchUp();
    }

    /** The watchers that catch up next. */
    private List<Watch> first() {
        List<Watch> first = new ArrayList<>();
        Iterator<Watch> all = unsynced.iterator();
        while (all.hasNext() && first.size() < limits.watchersPerStep()) {
            first.add(all.next());
        }
        return first;
    }

    private void endLate(long compactRevision) {
        for (Watch watch : first()) {
            if (watch.state() != State.ENDED && watch.nextRevision() < compactRevision) {
                cancel(watch);
                watch.compacted(compactRevision);
            }
        }
    }

    /** Offers {@code slice} to the watchers that need a part of it. */
    private void catchUp(HistorySlice slice, ReadView view) {
        long from = Long.MAX_VALUE;
        List<Watch> group = new ArrayList<>();
        WatchIndex index = new WatchIndex();
        for (Watch watch : first()) {
            long next = watch.nextRevision();
            if (next >= slice.fromRevision() && next < slice.nextRevision()) {
                from = Math.min(from, next);
                group.add(watch);
                index.add(watch);
            }
        }
        List<Watch> concerned = new ArrayList<>();
        long next = gather(slice, from, index, view, concerned);
        offer(concerned, next - 1);
        for (Watch watch : group) {
            if (watch.state() == State.UNSYNCED) {
                leave(watch);
                watch.nextRevisionTo(next);
                settle(watch);
            }
        }
        publish();
    }

    /**
     * Gathers the events of {@code slice}, and returns the first revision not gathered. It may stop
     * early, because even a short slice can have large previous key-values.
     */
    private long gather(HistorySlice slice, long from, WatchIndex index, ReadView view,
            List<Watch> concerned) {
        long bytes = 0;
        for (RevisionEvents change : slice.changes()) {
            if (change.revision() < from) {
                continue;
            }
            if (bytes >= limits.history().bytesMax()) {
                return change.revision();
            }
            bytes += gather(change, index, view, concerned);
        }
        return slice.nextRevision();
    }

    /**
     * Reads the previous key-values for watchers that have requested them. Returns the size of the
     * requested events.
     */
    private long gather(RevisionEvents change, WatchIndex index, ReadView view,
            List<Watch> concerned) {
        long bytes = 0;
        for (Event event : change.events()) {
            List<Watch> wanting = new ArrayList<>();
            index.forEach(event.keyValue().key(), watch -> {
                if (watch.wants(event)) {
                    wanting.add(watch);
                }
            });
            if (wanting.isEmpty()) {
                continue;
            }
            boolean tellsPrevious = bytes < limits.previousBytesMax()
                    && wanting.stream().anyMatch(watch -> watch.request().withPrevious());
            Event told = tellsPrevious ? event.withPrevious(view.before(event)) : event;
            bytes += told.bytes();
            for (Watch watch : wanting) {
                if (watch.gather(told)) {
                    concerned.add(watch);
                }
            }
        }
        return bytes;
    }

    /**
     * Marks a watcher as synced or unsynced, depending on its next revision. The watcher must not
     * be in any set.
     */
    private void settle(Watch watch) {
        if (watch.nextRevision() > revision) {
            watch.become(State.SYNCED);
            synced.add(watch);
            syncedIndex.add(watch);
        } else {
            watch.become(State.UNSYNCED);
            unsynced.add(watch);
            scheduleCatchUp();
        }
    }

    private void stall(Watch watch) {
        if (watch.state() != State.ENDED) {
            leave(watch);
            watch.become(State.STALLED);
            stalled.add(watch);
        }
    }

    private void leave(Watch watch) {
        switch (watch.state()) {
            case SYNCED -> {
                synced.remove(watch);
                syncedIndex.remove(watch);
            }
            case UNSYNCED -> unsynced.remove(watch);
            case STALLED -> stalled.remove(watch);
            case ENDED -> {
            }
        }
    }

    private void scheduleCatchUp() {
        if (!catchUpScheduled && !unsynced.isEmpty()) {
            catchUpScheduled = true;
            loop.execute(this::catchUp);
        }
    }
}
