// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import java.util.List;

/**
 * Events for one watcher: all that it has requested from one or more whole revisions. Immutable.
 *
 * @param events at least one, in ascending order of revisions
 * @param revision the watcher has all its events up to this revision, with this batch
 */
public record WatchBatch(List<Event> events, long revision) {
    /** Copies the list. */
    public WatchBatch {
        events = List.copyOf(events);
    }
}
