// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import java.util.Set;

/**
 * The request of a watcher. Immutable.
 *
 * @param range the keys
 * @param startRevision the first revision to watch, which may be in the future; 0 for the next
 *     one
 * @param suppressed the types of events to leave out
 * @param withPrevious whether events should have the previous key-value
 */
public record WatchRequest(KeyRange range, long startRevision, Set<EventType> suppressed,
        boolean withPrevious) {
    /** Copies the set. */
    public WatchRequest {
        suppressed = Set.copyOf(suppressed);
        if (startRevision < 0) {
            throw new IllegalArgumentException(
                    "startRevision is " + startRevision + ", must be at least 0");
        }
    }

    /** A request for all changes of {@code range} from now on. */
    public static WatchRequest of(KeyRange range) {
        return new WatchRequest(range, 0, Set.of(), false);
    }

    /** This request, beginning at {@code revision}. */
    public WatchRequest from(long revision) {
        return new WatchRequest(range, revision, suppressed, withPrevious);
    }
}
