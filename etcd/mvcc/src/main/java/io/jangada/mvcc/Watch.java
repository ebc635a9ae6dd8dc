// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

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
    /**
     * The next revision to offer. While the watcher is synced, the hub's revision may be higher.
     */
    private long nextRevision;
    private State state = State.UNSYNCED;
    private final boolean beganCompacted;

    Watch(WatchHub hub, WatchRequest request, WatchListener listener, long nextRevision) {
        this.hub = hub;
        this.request = request;
        this.listener = listener;
        this.nextRevision = nextRevision;
        this.beganCompacted = nextRevision < hub.compactRevision();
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

    /** The revision up to which the watcher has taken all its events. Not valid while the hub calls a listener. */
    public long completeRevision() {
        return state == State.SYNCED
                ? Math.max(nextRevision - 1, hub.revision())
                : nextRevision - 1;
    }

    /** Ends the watcher. Its listener is not called again. Idempotent. */
    public void cancel() {
        hub.cancel(this);
    }

    /** Reports that the listener takes batches again. Has no effect if it has not declined one. */
    public void resume() {
        hub.resume(this, null);
    }

    /**
     * Like {@link #resume()}, for a listener that has reserved memory for the declined events.
     *
     * @param afterOffer runs as a later task of the loop, once the hub has offered these events again or has none to offer. It may not run
     *     if the hub closes.
     */
    public void resume(Runnable afterOffer) {
        hub.resume(this, afterOffer);
    }

    /** Whether the start revision was compacted before the registration. Such a watcher ends, even if others still read that history. */
    boolean beganCompacted() {
        return beganCompacted;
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

    /** Returns the number of events that the listener has taken. The watcher continues after them. */
    int offer(WatchBatch batch) {
        List<Event> events = batch.events();
        int taken = listener.offerDivisible(batch);
        nextRevisionTo(taken < events.size()
                ? events.get(taken).revision()
                : events.getLast().revision() + 1);
        return taken;
    }

    void compacted(long compactRevision) {
        listener.compacted(compactRevision);
    }
}
