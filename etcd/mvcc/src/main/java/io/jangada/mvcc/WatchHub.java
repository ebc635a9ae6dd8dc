// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import io.jangada.mvcc.Watch.State;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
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
 *     the same part share one read ({@code UnsyncedWatches}). History may be ahead of the mailbox; the hub then skips the
 *     mailbox's events before the watcher's next revision.
 * <li>If the mailbox is full, the hub drops its content and only notes a gap. All watchers then read the gap from history. The hub does
 * the same with the remaining revisions if their previous key-values are too large to hold at once.
 * <li>If a watcher declines a batch, it goes back to the start of that batch, and later reads it
 * from history.
 * <li>If one task has too many events to offer, the heaviest watchers read theirs from history in later tasks.
 * </ol>
 *
 * <p>So even a current watcher may need history. A compaction therefore spares the watchers that exist already, unless they still need its
 * revisions after a defragmentation, 1,024 more compactions or 256 MiB of writes ({@code CompactedHistory}).
 */
public final class WatchHub implements CommitListener {
    private final MvccStore store;
    private final Executor loop;
    private final WatchLimits limits;
    private final WatchIndex syncedIndex = new WatchIndex();
    private final Set<Watch> synced = new LinkedHashSet<>();
    private final UnsyncedWatches unsynced = new UnsyncedWatches();
    /** These get no steps until they resume. */
    private final UnsyncedWatches stalled = new UnsyncedWatches();
    /** See {@link Watch#resume(Runnable)}. */
    private final Map<Watch, Runnable> afterOffers = new LinkedHashMap<>();
    private final List<Runnable> afterStep = new ArrayList<>();
    private final RecentHistory history;
    private final CompactedHistory compacted;
    private final AtomicReference<@Nullable Pending> mailbox = new AtomicReference<>();
    private long revision;
    private boolean catchUpScheduled;
    private boolean closed;
    /** Whether the hub is calling listeners, which may call the hub. */
    private boolean offering;
    private long eventsTold;
    /** The last compaction that has woken the loop. Belongs to the apply loop. */
    private long postedCompactRevision;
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
        this.history = new RecentHistory(limits.history(), limits.pendingBytesMax() / 2);
        this.compacted = store.compactedHistory();
        this.revision = store.revision();
        this.postedCompactRevision = store.compactRevision();
    }

    /**
     * Creates a hub that listens to {@code store} from now on. Call this before the store's first
     * batch, or on the apply loop.
     *
     * @param loop runs its tasks one at a time, in order, and never inside {@code execute}
     */
    public static WatchHub attach(MvccStore store, Executor loop, WatchLimits limits) {
        WatchHub hub = new WatchHub(store, loop, limits);
        hub.compacted.open();
        store.listen(hub);
        return hub;
    }

    /** The revision up to which every synced watcher has been offered all events. */
    public long revision() {
        return isWatched ? revision : Math.max(revision, store.revision());
    }

    long compactRevision() {
        return store.compactRevision();
    }

    /** Runs {@code task} once, at the end of the hub's next task that may raise a {@link Watch#completeRevision}. */
    public void afterNextStep(Runnable task) {
        afterStep.add(task);
    }

    /** The number of watchers. */
    public int watchCount() {
        return synced.size() + unsynced.count() + stalled.count();
    }

    /**
     * The number of watchers that are not synced, because they are catching up or have declined a
     * batch.
     */
    public int unsyncedCount() {
        return unsynced.count() + stalled.count();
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
        long next = request.startRevision() == 0
                ? Math.max(revision, store.revision()) + 1
                : request.startRevision();
        Watch watch = new Watch(this, request, listener, next);
        // The hub must know the store's current revision to see whether the watcher starts in the
        // past, where history may be compacted.
        drain();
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
        afterOffers.clear();
        afterStep.clear();
        compacted.close();
        for (Set<Watch> watches : List.of(synced, unsynced.all(), stalled.all())) {
            List.copyOf(watches).forEach(this::cancel);
        }
    }

    void cancel(Watch watch) {
        leave(watch);
        watch.become(State.ENDED);
        publish();
        if (!offering) { // Otherwise the watchers' next revisions are not settled yet.
            releaseCompacted();
        }
    }

    /*
     * Resumes a stalled watcher. During an offer this is deferred, because the watchers' next
     * revisions are not settled yet.
     */
    void resume(Watch watch, @Nullable Runnable afterOffer) {
        if (offering) {
            loop.execute(() -> resume(watch, afterOffer));
        } else if (watch.state() == State.STALLED) {
            leave(watch);
            watch.become(State.UNSYNCED);
            unsynced.placeResumed(watch);
            if (afterOffer != null) {
                afterOffers.put(watch, afterOffer);
            }
            scheduleCatchUp();
            publish();
        } else if (afterOffer != null && !closed) {
            loop.execute(afterOffer);
        }
    }

    @Override
    public void committed(List<RevisionEvents> changes, long atRevision) {
        if (!changes.isEmpty()) {
            post(changes, atRevision);
        }
        if (postedCompactRevision != store.compactRevision()) {
            postedCompactRevision = store.compactRevision();
            loop.execute(this::releaseCompacted);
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
        for (RevisionEvents change : changes) {
            events += change.events().size();
            for (Event event : change.events()) {
                bytes += event.bytes();
            }
        }
        while (true) {
            Pending before = mailbox.get();
            Pending after = joined(before, changes, atRevision, events, bytes);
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
        endStep();
    }

    private void endStep() {
        releaseCompacted();
        if (!afterStep.isEmpty()) {
            List<Runnable> due = List.copyOf(afterStep);
            afterStep.clear();
            due.forEach(Runnable::run);
        }
    }

    private void releaseCompacted() {
        compacted.releaseBefore(Math.min(revision() + 1,
                Math.min(unsynced.oldestRevision(), stalled.oldestRevision())));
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
        Deque<Pending> commits = new ArrayDeque<>();
        for (Pending commit = newest; commit != null; commit = commit.earlier) {
            commits.addFirst(commit);
        }
        List<RevisionEvents> changes = new ArrayList<>();
        commits.forEach(commit -> changes.addAll(commit.changes));
        try {
            FanOut fanOut = gatherNew(changes, newest);
            revision = fanOut.revision();
            offer(fanOut, syncedIndex);
        } finally { // A read that fails must not lose the events.
            if (revision < newest.revision) {
                skipTo(newest.revision);
            }
        }
        publish();
    }

    private FanOut gatherNew(List<RevisionEvents> changes, Pending newest) {
        if (syncedIndex.wantsPrevious()) {
            try (ReadView view = store.view()) {
                return gather(changes, newest.revision,
                        new PreviousValues(syncedIndex, view, compacted, limits.previousBytesMax()),
                        limits.pendingBytesMax() - newest.bytes);
            }
        }
        List<Event> events = new ArrayList<>(newest.events);
        changes.forEach(change -> events.addAll(change.events()));
        return new FanOut(events, newest.revision, limits.batchBytesMax());
    }

    private void offer(FanOut fanOut, WatchIndex index) {
        offering = true;
        try {
            fanOut.offerTo(index);
        } finally {
            offering = false;
        }
        eventsTold += fanOut.takenCount();
        fanOut.declined().forEach(this::stall);
        for (Watch watch : fanOut.postponed()) {
            if (watch.state() == State.SYNCED) {
                moveTo(watch, watch.nextRevision());
            } else if (watch.state() == State.UNSYNCED) {
                unsynced.place(watch);
            }
        }
    }

    /** Skips a gap. The watchers that were synced must read it from history. */
    private void skipTo(long toRevision) {
        long before = revision;
        revision = toRevision;
        for (Watch watch : List.copyOf(synced)) {
            moveTo(watch, before + 1);
        }
    }

    private void catchUp() {
        catchUpScheduled = false;
        if (unsynced.count() == 0) {
            return; // The last watcher may have left meanwhile, and the store may be closed.
        }
        try (ReadView view = store.view()) {
            Watch first = unsynced.beginStep(revision);
            if (first.nextRevision() < view.compactRevision()) {
                catchUpCompacted(first, view);
            } else {
                catchUp(first, history.at(first.nextRevision(), view), view);
            }
        }
        unsynced.endStep();
        publish();
        scheduleCatchUp();
        endStep();
    }

    private void catchUpCompacted(Watch first, ReadView latest) {
        try (ReadView kept = keptFor(first)) {
            if (kept == null) {
                endLate(first, latest.compactRevision());
            } else {
                catchUp(first, history.at(first.nextRevision(), kept), latest);
            }
        }
    }

    private @Nullable ReadView keptFor(Watch watch) {
        return watch.beganCompacted() ? null : compacted.view(watch.nextRevision());
    }

    private void endLate(Watch first, long compactRevision) {
        for (Watch watch : unsynced.sharing(first, compactRevision, limits.watchersPerStep())) {
            try (ReadView kept = keptFor(watch)) {
                if (kept == null && watch.state() != State.ENDED) {
                    cancel(watch);
                    watch.compacted(compactRevision);
                }
            }
        }
    }

    /** Offers the next slice of history to {@code first}, and to the watchers that need a part of it. */
    private void catchUp(Watch first, HistorySlice slice, ReadView view) {
        Set<Watch> group = unsynced.sharing(first, slice.nextRevision(), limits.watchersPerStep());
        group.removeIf(watch -> !watch.equals(first) && watch.beganCompacted());
        WatchIndex withPrevious = new WatchIndex();
        group.stream().filter(watch -> watch.request().withPrevious()).forEach(withPrevious::add);
        List<RevisionEvents> changes = slice.changes().stream()
                .dropWhile(change -> change.revision() < first.nextRevision()).toList();
        FanOut fanOut = gather(changes, slice.nextRevision() - 1,
                new PreviousValues(withPrevious, view, compacted, limits.previousBytesMax()),
                limits.history().bytesMax());
        group.removeIf(watch -> !watch.equals(first) && watch.nextRevision() > fanOut.revision());
        WatchIndex index = new WatchIndex();
        group.forEach(index::add);
        offer(fanOut, index);
        fanOut.postponed().forEach(group::remove);
        for (Watch watch : group) {
            if (watch.state() == State.UNSYNCED) {
                moveTo(watch, fanOut.revision() + 1);
            }
        }
    }

    /** Gathers the events up to {@code lastRevision}. It stops early once it has read {@code bytesMax}: previous values may be large. */
    private FanOut gather(List<RevisionEvents> changes, long lastRevision, PreviousValues previous,
            long bytesMax) {
        List<Event> events = new ArrayList<>();
        for (RevisionEvents change : changes) {
            if (previous.bytes() >= bytesMax) {
                return new FanOut(events, change.revision() - 1, limits.batchBytesMax());
            }
            previous.complete(change, events);
        }
        return new FanOut(events, lastRevision, limits.batchBytesMax());
    }

    private void moveTo(Watch watch, long nextRevision) {
        leave(watch);
        watch.nextRevisionTo(nextRevision);
        settle(watch);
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
            unsynced.place(watch);
            scheduleCatchUp();
        }
    }

    private void stall(Watch watch) {
        if (watch.state() != State.ENDED) {
            leave(watch);
            watch.become(State.STALLED);
            stalled.place(watch);
        }
    }

    private void leave(Watch watch) {
        switch (watch.state()) {
            case SYNCED -> {
                synced.remove(watch);
                syncedIndex.remove(watch);
            }
            case UNSYNCED -> {
                unsynced.remove(watch);
                Runnable afterOffer = afterOffers.remove(watch);
                if (afterOffer != null) {
                    loop.execute(afterOffer);
                }
            }
            case STALLED -> stalled.remove(watch);
            case ENDED -> {
            }
        }
    }

    private void scheduleCatchUp() {
        if (!catchUpScheduled && unsynced.count() > 0) {
            catchUpScheduled = true;
            loop.execute(this::catchUp);
        }
    }
}
