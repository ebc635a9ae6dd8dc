// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.watch;

import io.jangada.mvcc.WatchHub;
import io.jangada.server.internal.scheduler.Ticket;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The progress requests of one stream that wait for their responses. Belongs to the watch loop.
 *
 * <p>A client resumes all watchers of the stream after the revision in a response. So that revision is neither ahead of an event that is
 * still to come, nor behind one that was sent. It is also at least the store's revision at the time of the request.
 *
 * <p>Busy watchers might never be at the same revision. So later events wait behind the response, as they do in etcd's queue. They do not
 * wait for a watcher that still reads the history from before its creation.
 *
 * <p>etcd ignores a request while a watcher lags (etcd: progressIfSync). Here the request waits, because the member itself delays current
 * watchers. As in etcd, a stream gets no response while one of its watchers starts in the future.
 */
final class ProgressRequests {
    /** Further requests share the last response. */
    static final int WAITING_MAX = 1_024;
    private static final int WAITING_BYTES = 32;

    /** How far a watcher has come. */
    interface Position {
        /** The revision up to which all its events are sent. */
        long completeRevision();

        /** The revision after which the client would resume it. */
        long reportedRevision();

        /** Whether it lacks revisions from before its creation. */
        boolean isInThePast();

        /** Continues after {@link ProgressRequests#hold}. */
        void resume();
    }

    private final WatchHub hub;
    private final LongSupplier storeRevision;
    private final Ticket ticket;
    private final Collection<? extends Position> watchers;
    private final LongConsumer sender;
    /** The store's revision at each request, the oldest first. */
    private final Deque<Long> waiting = new ArrayDeque<>(0);
    /** No response is possible before this watcher reaches {@link #awaitedRevision}. That saves a scan of all watchers at each step. */
    private @Nullable Position slowest;
    private long awaitedRevision;
    private boolean awaitsStep;
    private boolean holdsEvents;
    private final Set<Position> held = new LinkedHashSet<>();

    /** {@code watchers} is a live view of the stream's watchers; {@code sender} sends a response with the given revision. */
    ProgressRequests(WatchHub hub, LongSupplier storeRevision, Ticket ticket,
            Collection<? extends Position> watchers, LongConsumer sender) {
        this.hub = hub;
        this.storeRevision = storeRevision;
        this.ticket = ticket;
        this.watchers = watchers;
        this.sender = sender;
    }

    void add() {
        if (waiting.size() == WAITING_MAX) {
            waiting.removeLast();
        } else {
            ticket.hold(WAITING_BYTES);
        }
        waiting.add(storeRevision.getAsLong());
    }

    /** The last revision whose events may precede the next response. */
    long revisionMax() {
        return holdsEvents ? awaitedRevision : Long.MAX_VALUE;
    }

    /** Resumes {@code watcher} when {@link #revisionMax} changes. */
    void hold(Position watcher) {
        held.add(watcher);
    }

    /** Stops waiting for a watcher that has ended. */
    void forget(Position watcher) {
        held.remove(watcher);
        if (watcher.equals(slowest) || watcher.reportedRevision() >= awaitedRevision) {
            slowest = null;
        }
    }

    /** Sends the responses that are possible now, and the others later. Do not call it from a listener of the hub. */
    void respond() {
        if (!waiting.isEmpty()
                && (slowest == null || slowest.completeRevision() >= awaitedRevision)) {
            scan();
        }
        if (!waiting.isEmpty() && !awaitsStep) {
            awaitsStep = true;
            hub.afterNextStep(() -> {
                awaitsStep = false;
                respond();
            });
        }
    }

    private void scan() {
        long present = storeRevision.getAsLong();
        long complete = present;
        long reported = 0;
        long revisionMaxBefore = revisionMax();
        holdsEvents = watchers.size() > 1;
        for (Position watcher : watchers) {
            holdsEvents &= !watcher.isInThePast();
            reported = Math.max(reported, watcher.reportedRevision());
            if (watcher.completeRevision() <= complete) {
                complete = watcher.completeRevision();
                slowest = watcher;
            }
        }
        while (!waiting.isEmpty() && reported <= present) {
            awaitedRevision = Math.max(reported, waiting.element());
            if (complete < awaitedRevision) {
                if (revisionMax() != revisionMaxBefore) {
                    resumeHeld();
                }
                return;
            }
            waiting.remove();
            ticket.hold(-WAITING_BYTES);
            sender.accept(complete);
        }
        clear();
    }

    void clear() {
        if (!waiting.isEmpty()) {
            ticket.hold((long) -WAITING_BYTES * waiting.size());
            waiting.clear();
        }
        slowest = null;
        holdsEvents = false;
        resumeHeld();
    }

    private void resumeHeld() {
        held.forEach(Position::resume);
        held.clear();
    }
}
