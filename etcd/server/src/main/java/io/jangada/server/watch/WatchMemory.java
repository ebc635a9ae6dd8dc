// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.watch;

import io.jangada.raftnode.EventLoop;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory for events that clients have not received yet. When it is used up, no stream gets more
 * events: the watchers wait, and later continue from the history. If the shortage lasts, this class
 * ends streams whose clients have read nothing for one to two seconds, until half of the memory is
 * free. It starts with the stream that has waited longest. So slow clients do not block the others
 * for ever. The watch loop owns it.
 */
final class WatchMemory {
    private static final Logger LOGGER = LoggerFactory.getLogger(WatchMemory.class);
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** As long as half of the memory is free, a stream may have this much on its way. So fast clients need not read from the history. */
    private static final long AHEAD_BYTES_MAX = 512 << 10;

    private final EventLoop loop;
    private final long bytesMax;
    /** The bytes of each stream; the stream that has waited longest comes first. */
    private final Map<Holder, Long> held = new LinkedHashMap<>();
    /** The streams that already held memory at the previous check. */
    private final Set<Holder> stalled = new LinkedHashSet<>();
    private final Set<Holder> waiting = new LinkedHashSet<>();
    private long bytes;
    private boolean isCheckScheduled;

    /** A stream that uses this memory. */
    interface Holder {
        /** There may be free memory again. */
        void resume();

        /** Ends the stream and drops its events; calls {@link #taken}. */
        void cut();
    }

    WatchMemory(EventLoop loop, long bytesMax) {
        this.loop = loop;
        this.bytesMax = bytesMax;
    }

    /** Whether {@code holder} may send more events although its client has not received all earlier ones. */
    boolean allowsAhead(Holder holder) {
        return bytes < bytesMax / 2 && held.getOrDefault(holder, 0L) < AHEAD_BYTES_MAX;
    }

    /** Whether there is free memory. If not, {@code holder} is resumed when there is. */
    boolean isFree(Holder holder) {
        if (bytes < bytesMax) {
            return true;
        }
        waiting.add(holder);
        checkLater();
        return false;
    }

    /** Counts {@code more} bytes for {@code holder}. */
    void hold(Holder holder, long more) {
        held.merge(holder, more, Long::sum);
        bytes += more;
    }

    /** The client of {@code holder} has received all events, or the stream is over. */
    void taken(Holder holder) {
        Long before = held.remove(holder);
        stalled.remove(holder);
        if (before == null) {
            return;
        }
        boolean wasUsedUp = bytes >= bytesMax;
        bytes -= before;
        if (wasUsedUp && bytes < bytesMax) {
            loop.execute(this::resumeAll);
        }
    }

    /** The stream {@code holder} is over. */
    void leave(Holder holder) {
        waiting.remove(holder);
        taken(holder);
    }

    private void resumeAll() {
        List<Holder> all = List.copyOf(waiting);
        waiting.clear();
        all.forEach(Holder::resume);
    }

    private void checkLater() {
        if (!isCheckScheduled) {
            isCheckScheduled = true;
            loop.schedule(this::check, CHECK_NANOS);
        }
    }

    private void check() {
        isCheckScheduled = false;
        if (bytes >= bytesMax) {
            cutStalled();
        }
        stalled.clear();
        stalled.addAll(held.keySet());
        if (!waiting.isEmpty()) {
            checkLater();
        }
    }

    private void cutStalled() {
        int streams = 0;
        for (Holder holder : List.copyOf(held.keySet())) {
            if (bytes > bytesMax / 2 && stalled.contains(holder)) {
                holder.cut();
                streams++;
            }
        }
        if (streams > 0) {
            LOGGER.warn("watch streams ended: their clients do not read, and memory is used up"
                    + " streams={} bytes={}", streams, bytesMax);
        }
    }
}
