// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.watch;

import io.jangada.mvcc.Event;
import io.jangada.mvcc.Watch;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.scheduler.Turn;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Gets the scheduler's turns for the events of one stream. Belongs to the watch loop.
 *
 * <p>The small lane carries only a few events at a time, and only while the client keeps up. Long batches and the stream's backlog take the
 * large lane. If that lane is busy, small revisions still pass through the small one, part by part.
 *
 * <p>A watcher without a turn declines its events, and waits in the line for the size of its next revision. It holds no memory there. When
 * the line gets a turn, it keeps the turn until the hub has offered the events again.
 */
final class EventTurns {
    /** A client counts as slow when so many bytes wait for it. A turn in the small lane has as much, or one revision. */
    static final int READY_BYTES = 8 << 10;
    /** A backlog saves fast clients the read from history. It stays far below a connection's share, which its other calls need too. */
    private static final int BACKLOG_PARTS = 64;
    private static final long BACKLOG_BYTES_MAX = 512 << 10;

    private final Ticket ticket;
    private final Executor loop;
    private final BooleanSupplier isReady;
    private final long backlogBytesMax;
    private final Line small = new Line(Lane.SMALL_RESPONSES);
    private final Line large = new Line(Lane.LARGE_RESPONSES);
    /** The bytes that were sent since the stream was last ready. */
    private long backlogBytes;

    /** {@code isReady} tells whether fewer than {@link #READY_BYTES} wait for the client. */
    EventTurns(Ticket ticket, Executor loop, BooleanSupplier isReady) {
        this.ticket = ticket;
        this.loop = loop;
        this.isReady = isReady;
        this.backlogBytesMax = Math.min(BACKLOG_BYTES_MAX,
                ticket.capacity(Lane.LARGE_RESPONSES) / BACKLOG_PARTS);
    }

    /**
     * Sends the first revisions of {@code events} that get a turn now. If events remain, resumes {@code watch} when they have a turn.
     *
     * @param sender builds and sends the given number of events
     * @return that number, or 0
     */
    int send(Watch watch, List<Event> events, IntConsumer sender) {
        int count = sendNow(watch, events, sender);
        if (count < events.size()) {
            List<Event> rest = events.subList(count, events.size());
            EventPart first = EventPart.of(watch, rest, READY_BYTES);
            if (first.isSmall()) {
                small.waiting.put(watch, first.bytes());
            } else {
                large.waiting.put(watch, EventPart.of(watch, rest, Long.MAX_VALUE).bytes());
            }
            askIfReady();
        }
        return count;
    }

    private int sendNow(Watch watch, List<Event> events, IntConsumer sender) {
        boolean ready = isReady.getAsBoolean();
        if (ready) {
            ask(); // The waiting watchers come first. Otherwise a busy one could keep the stream full for ever.
        }
        if (large.granted.containsKey(watch)) {
            return large.sendGranted(watch, events, sender);
        }
        EventPart all = EventPart.of(watch, events, Long.MAX_VALUE);
        boolean prefersLarge = ready ? all.bytes() > READY_BYTES : backlogBytes < backlogBytesMax;
        if (prefersLarge && large.isIdle() && large.maybeSend(all, sender)) {
            return all.count();
        }
        EventPart first = all.bytes() <= READY_BYTES
                ? all
                : EventPart.of(watch, events, READY_BYTES);
        if (!first.isSmall()) {
            return 0;
        }
        if (small.granted.containsKey(watch)) {
            return small.sendGranted(watch, events, sender);
        }
        return ready && small.maybeSend(first, sender) ? first.count() : 0;
    }

    /** Asks for the turns of the waiting watchers, unless the client must read first. */
    void askIfReady() {
        if (isReady.getAsBoolean()) {
            ask();
        }
    }

    private void ask() {
        backlogBytes = 0;
        small.ask();
        large.ask();
    }

    /** Forgets a watcher that has ended. */
    void remove(Watch watch) {
        small.waiting.remove(watch);
        large.waiting.remove(watch);
    }

    /** The watchers that wait for one lane, with the bytes that each needs. A line has at most one turn, or waits for one. */
    private final class Line {
        private final Lane lane;
        private final SequencedMap<Watch, Long> waiting = new LinkedHashMap<>();
        /** The watchers that share the turn, and have not used their part. */
        private final Map<Watch, Long> granted = new LinkedHashMap<>();
        private boolean hasAsked;
        private @Nullable Turn turn;
        private long turnBytes;
        private int offersDue;

        Line(Lane lane) {
            this.lane = lane;
        }

        boolean isIdle() {
            return waiting.isEmpty() && granted.isEmpty();
        }

        boolean maybeSend(EventPart part, IntConsumer sender) {
            Turn atOnce = ticket.maybeTake(lane, part.bytes());
            if (atOnce == null) {
                return false;
            }
            backlogBytes += part.bytes();
            sender.accept(part.count());
            atOnce.end();
            return true;
        }

        void ask() {
            if (!hasAsked && !waiting.isEmpty()) {
                hasAsked = true;
                ticket.ask(lane, waiting.firstEntry().getValue(), loop, this::begin);
            }
        }

        /* Watchers with few events share a turn, so that they also share the read from history. */
        private void begin(Turn given) {
            turn = given;
            turnBytes = 0;
            while (!waiting.isEmpty() && (granted.isEmpty()
                    || turnBytes + waiting.firstEntry().getValue() <= READY_BYTES)) {
                Map.Entry<Watch, Long> next = waiting.pollFirstEntry();
                granted.put(next.getKey(), next.getValue());
                turnBytes += next.getValue();
                offersDue++;
                next.getKey().resume(this::offered);
            }
            given.resize(turnBytes);
            maybeEnd();
        }

        /* More events may have come during the wait. They may use the rest of a small turn. */
        int sendGranted(Watch watch, List<Event> events, IntConsumer sender) {
            long grantedBytes = Objects.requireNonNull(granted.remove(watch));
            EventPart part = EventPart.of(watch, events,
                    grantedBytes + Math.max(0, READY_BYTES - turnBytes));
            turnBytes += part.bytes() - grantedBytes;
            Objects.requireNonNull(turn).resize(turnBytes);
            backlogBytes += part.bytes();
            sender.accept(part.count());
            return part.count();
        }

        private void offered() {
            offersDue--;
            maybeEnd();
        }

        private void maybeEnd() {
            if (offersDue == 0) {
                Objects.requireNonNull(turn).end();
                turn = null;
                granted.clear();
                hasAsked = false;
                askIfReady();
            }
        }
    }
}
