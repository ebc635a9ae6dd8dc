// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.watch;

import io.jangada.mvcc.Event;
import io.jangada.mvcc.Watch;
import io.jangada.server.internal.scheduler.Lane;
import java.util.List;

/**
 * The first revisions of a watcher's events, measured before their response is built.
 *
 * @param count the number of events
 * @param bytes an estimate of the encoded response
 */
record EventPart(int count, long bytes) {
    private static final int HEADER_BYTES = 48;
    /** The type of an event, and the tags and lengths around its key-values. */
    private static final int FRAMING_BYTES = 12;

    /** As many whole revisions as fit into {@code bytesMax}, but at least one. */
    static EventPart of(Watch watch, List<Event> events, long bytesMax) {
        int count = 0;
        long countedBytes = 0;
        long bytes = HEADER_BYTES;
        for (int i = 0; i < events.size(); i++) {
            Event event = events.get(i);
            bytes += FRAMING_BYTES + event.keyValue().encodedBytes();
            if (watch.request().withPrevious() && event.previous().isPresent()) {
                bytes += event.previous().get().encodedBytes();
            }
            if (bytes > bytesMax && count > 0) {
                break;
            }
            if (i + 1 == events.size() || events.get(i + 1).revision() != event.revision()) {
                count = i + 1;
                countedBytes = bytes;
            }
        }
        return new EventPart(count, countedBytes);
    }

    boolean isSmall() {
        return bytes <= Lane.SMALL_BYTES_MAX;
    }
}
