// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.history;

import java.util.Set;

/**
 * The request that creates a watcher. Immutable.
 *
 * @param range the keys to watch
 * @param startRevision the first revision to receive; 0 for the first one after the watcher's
 *     creation
 * @param prevKv whether the events must contain the previous versions
 * @param suppressed kinds of events that the watcher does not want
 */
public record WatchRequest(KeyRange range, long startRevision, boolean prevKv,
        Set<Event.Kind> suppressed) {
    /** Copies the set. */
    public WatchRequest {
        suppressed = Set.copyOf(suppressed);
    }

    /** Creates a request for all events of {@code range} from {@code startRevision} on. */
    public WatchRequest(KeyRange range, long startRevision) {
        this(range, startRevision, false, Set.of());
    }

    /** Whether the watcher asked for {@code event}. */
    public boolean wants(Event event) {
        return range.contains(event.kv().key()) && !suppressed.contains(event.kind());
    }
}
