// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import io.jangada.api.etcd.WatchResponse;
import io.jangada.api.mvcc.Event;
import java.util.HashMap;
import java.util.Map;

/** Checks that each watcher of a stream gets all versions of one new key, in order. Used by one thread. */
final class Versions {

    private final Map<Long, Long> lastByWatcher = new HashMap<>();
    private long eventCount;

    /** Counts the events of {@code response}. Fails if the member has canceled the watcher, or has skipped or repeated an event. */
    void add(WatchResponse response) {
        if (response.getCanceled()) {
            throw new AssertionError("the member canceled a watcher: " + response);
        }
        for (Event event : response.getEventsList()) {
            long expected = lastByWatcher.merge(response.getWatchId(), 1L, Long::sum);
            if (event.getKv().getVersion() != expected) {
                throw new AssertionError("a watcher got version " + event.getKv().getVersion()
                        + " instead of " + expected);
            }
            eventCount++;
        }
    }

    long eventCount() {
        return eventCount;
    }
}
