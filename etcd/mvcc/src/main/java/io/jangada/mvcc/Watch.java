// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import java.util.ArrayList;
import java.util.List;

/** A watcher that is registered with a hub. Belongs to the hub's loop. */
public final class Watch {
    /** The state of a watcher. */
    enum State {
        /** The watcher has been offered all events so far, and gets new ones at once. */
        SYNCED,
        /** The watcher reads earlier events from history. */
        UNSYNCED,
        /** The watcher has declined a batch and waits for {@link #resume}. */
        STALLED,
        /** The watcher has ended. */
        ENDED
    }

    private final WatchHub hub;
    private final WatchRequest request;
    private final WatchListener listener;
    private List<Event> gathered = new ArrayList<>();
    /**
     * The next revision to offer. While the watcher is synced, the hub's revision may be higher.
     */
    private long nextRevision;
    private State state = State.UNSYNCED;

    Watch(WatchHub hub, WatchRequest request, WatchListener listener, long nextRevision) {
        this.hub = hub;
        this.request = request;
        this.listener = listener;
        this.nextRevision = nextRevision;
    }

    /** The request of this watcher. */
    public WatchRequest request() {
        return request;
    }

    /**
     * Whether the watcher has taken all events up to {@link WatchHub#revision}. False if it begins
     * at a later revision.
     */
    public boolean isSynced() {
        return state == State.SYNCED && nextRevision <= hub.revision() + 1;
    }

    /** Ends the watcher. Its listener is not called again. Idempotent. */
    public void cancel() {
        hub.cancel(this);
    }

    /** Reports that the listener takes batches again. Has no effect if it has not declined one. */
    public void resume() {
        hub.resume(this);
    }

    State state() {
        return state;
    }

    void become(State next) {
        state = next;
    }

    long nextRevision() {
        return nextRevision;
    }

    void nextRevisionTo(long revision) {
        nextRevision = Math.max(nextRevision, revision);
    }

    boolean wants(Event event) {
        return event.revision() >= nextRevision && !request.suppressed().contains(event.type());
    }

    /** Adds {@code event} to the next {@link #offer}. Returns whether it is the first. */
    boolean gather(Event event) {
        gathered.add(event);
        return gathered.size() == 1;
    }

    /** The number of events for the next {@link #offer}. */
    int gatheredCount() {
        return gathered.size();
    }

    /**
     * Offers the gathered events, in batches of whole revisions. Each batch ends once it has
     * {@code batchBytesMax}. If the watcher declines a batch, it continues later from the batch's
     * first revision. Returns the number of accepted events.
     */
    int offer(long revision, long batchBytesMax) {
        List<Event> events = gathered;
        gathered = new ArrayList<>();
        int begin = 0;
        // The listener may cancel the watcher while it handles an earlier batch.
        while (begin < events.size() && state != State.ENDED) {
            int end = batchEnd(events, begin, batchBytesMax);
            nextRevisionTo(events.get(begin).revision());
            /*
             * Some clients resume after the revision of the last batch that they received, so a
             * batch must not claim revisions whose events are still to come.
             */
            long told = end == events.size() ? revision : events.get(end - 1).revision();
            if (!listener.offer(new WatchBatch(events.subList(begin, end), told))) {
                return begin;
            }
            nextRevisionTo(events.get(end - 1).revision() + 1);
            begin = end;
        }
        return begin;
    }

    private static int batchEnd(List<Event> events, int begin, long bytesMax) {
        long bytes = 0;
        int end = begin;
        while (end < events.size() && (bytes < bytesMax
                || events.get(end).revision() == events.get(end - 1).revision())) {
            bytes += events.get(end).bytes();
            end++;
        }
        return end;
    }

    void compacted(long compactRevision) {
        listener.compacted(compactRevision);
    }
}
