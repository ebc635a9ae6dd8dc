// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads the previous key-values of events from history, where a watcher has requested them. Serves one task of the hub. */
final class PreviousValues {
    private final WatchIndex requesting;
    private final ReadView view;
    private final CompactedHistory compacted;
    private final long revisionBytesMax;
    private long bytes;

    PreviousValues(WatchIndex requesting, ReadView view, CompactedHistory compacted,
            long revisionBytesMax) {
        this.compacted = compacted;
        this.view = view;
        this.revisionBytesMax = revisionBytesMax;
        this.requesting = requesting;
    }

    /** Appends the events of {@code change} to {@code into}. */
    void complete(RevisionEvents change, List<Event> into) {
        long bytesBefore = bytes;
        for (Event event : change.events()) {
            if (event.previousChange().isPresent() && bytes - bytesBefore < revisionBytesMax
                    && isRequested(event)) {
                into.add(event.withPrevious(before(event)));
                bytes += into.getLast().bytes();
            } else {
                into.add(event);
            }
        }
    }

    private Optional<KeyValue> before(Event event) {
        if (event.revision() > view.compactRevision()) {
            return view.before(event);
        }
        try (ReadView kept = compacted.view(event.revision())) {
            return kept == null ? Optional.empty() : kept.before(event);
        }
    }

    private boolean isRequested(Event event) {
        List<WatchIndex.Group> groups = new ArrayList<>();
        requesting.forEach(event.keyValue().key(), groups::add);
        for (WatchIndex.Group group : groups) {
            if (group.wantsPrevious(event)) {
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
