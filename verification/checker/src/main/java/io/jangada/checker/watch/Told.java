// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.watch;

import io.jangada.checker.history.Event;
import io.jangada.checker.history.KeyValue;
import io.jangada.checker.history.Watch;
import io.jangada.checker.history.WatchRequest;
import io.jangada.checker.history.WatchResponse;
import java.util.ArrayList;
import java.util.List;

/**
 * The revisions that a watcher received completely. Also computes the events that it should have
 * received. Immutable.
 *
 * @param watch the watcher
 * @param firstRevision the first revision that it should receive; 0 if that is unknown
 * @param lastRevision the last revision that an event or a progress response covers
 */
public record Told(Watch watch, long firstRevision, long lastRevision) {

    /** Derives the revisions from the responses of {@code watch}. */
    public static Told of(Watch watch) {
        long first = watch.request().startRevision();
        long last = 0;
        for (WatchResponse response : watch.responses()) {
            switch (response) {
                case WatchResponse.Created created -> {
                    if (first == 0) {
                        first = created.revision() + 1;
                    }
                }
                case WatchResponse.Events told -> {
                    if (first == 0) {
                        first = told.events().getFirst().revision();
                    }
                    last = Math.max(last, told.events().getLast().revision());
                }
                case WatchResponse.Progress progress -> last = Math.max(last, progress.revision());
                case WatchResponse.Compacted _ -> {
                }
            }
        }
        return new Told(watch, first, last);
    }

    /** Whether the watcher received everything of {@code revision}. */
    public boolean covers(long revision) {
        return firstRevision != 0 && firstRevision <= revision && revision <= lastRevision;
    }

    /** Returns the events that the watcher asked for, in the form that it asked for. */
    public static List<Event> wanted(WatchRequest request, List<Event> events) {
        List<Event> wanted = new ArrayList<>();
        for (Event event : events) {
            if (request.wants(event)) {
                wanted.add(request.prevKv() ? event : event.withoutPrevKv());
            }
        }
        return wanted;
    }

    /** Whether two lists are equal, except that {@code told} may lack previous versions. */
    public static boolean match(List<Event> expected, List<Event> told) {
        if (expected.size() != told.size()) {
            return false;
        }
        for (int i = 0; i < told.size(); i++) {
            if (!match(expected.get(i), told.get(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean match(Event expected, Event told) {
        return expected.equals(told) || (told.prevKv().equals(KeyValue.NONE)
                && expected.withoutPrevKv().equals(told));
    }
}
