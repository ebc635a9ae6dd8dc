// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Reads the previous key-values of events from history, where a watcher has requested them. Serves one step of catching up. */
final class PreviousValues {
    private final WatchIndex requesting = new WatchIndex();
    private final ReadView view;
    private final long revisionBytesMax;
    private long bytes;

    PreviousValues(Collection<Watch> watches, ReadView view, long revisionBytesMax) {
        this.view = view;
        this.revisionBytesMax = revisionBytesMax;
        watches.stream().filter(watch -> watch.request().withPrevious()).forEach(requesting::add);
    }

    /** Appends the events of {@code change} to {@code into}. */
    void complete(RevisionEvents change, List<Event> into) {
        long bytesBefore = bytes;
        for (Event event : change.events()) {
            if (bytes - bytesBefore < revisionBytesMax && isRequested(event)) {
                into.add(event.withPrevious(view.before(event)));
                bytes += into.getLast().bytes();
            } else {
                into.add(event);
            }
        }
    }

    private boolean isRequested(Event event) {
        List<WatchIndex.Group> groups = new ArrayList<>();
        requesting.forEach(event.keyValue().key(), groups::add);
        for (WatchIndex.Group group : groups) {
            if (group.watches.stream().anyMatch(watch -> watch.wants(event))) {
                return true;
            }
        }
        return false;
    }

    /** The size of the events whose previous key-values were read. */
    long bytes() {
        return bytes;
    }
}
