// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import java.util.List;

/**
 * The events that one watcher has requested, from one or more whole revisions. Immutable.
 *
 * @param events at least one, in ascending order of revisions
 * @param revision the revision up to which the watcher has all its events once it takes this batch
 */
public record WatchBatch(List<Event> events, long revision) {
    /** Copies the list. */
    public WatchBatch {
        events = List.copyOf(events);
    }
}
