// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.history;

import java.util.List;

/**
 * A response that a watcher received. The recorder must join the fragments of one response first.
 * Immutable.
 */
public sealed interface WatchResponse {
    /** The time of arrival, in nanoseconds of the history's clock. */
    long atNanos();

    /** The store's revision that the response shows; 0 if it shows none. */
    long revision();

    /**
     * The store created the watcher.
     *
     * @param atNanos the time of arrival
     * @param revision the revision in the header: the store's revision at that time, or the one
     *     before the watcher's first revision
     */
    record Created(long atNanos, long revision) implements WatchResponse {}

    /**
     * The watcher received events.
     *
     * @param atNanos the time of arrival
     * @param revision the store's revision; the watcher may still lack events up to it
     * @param events at least one event
     */
    record Events(long atNanos, long revision, List<Event> events) implements WatchResponse {
        /** Copies the list. */
        public Events {
            events = List.copyOf(events);
            if (events.isEmpty()) {
                throw new IllegalArgumentException(
                        "a watch response of type events must have at least one event");
            }
        }
    }

    /**
     * The watcher has received all events up to a revision.
     *
     * @param atNanos the time of arrival
     * @param revision that revision
     */
    record Progress(long atNanos, long revision) implements WatchResponse {}

    /**
     * The store canceled the watcher because the next revision that it needs is compacted.
     *
     * @param atNanos the time of arrival
     * @param compactRevision the oldest revision that the store still has
     */
    record Compacted(long atNanos, long compactRevision) implements WatchResponse {
        @Override
        public long revision() {
            return 0;
        }
    }
}
