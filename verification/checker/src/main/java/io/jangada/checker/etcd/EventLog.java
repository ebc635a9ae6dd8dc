// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.etcd;

import io.jangada.checker.history.Event;
import java.util.ArrayList;
import java.util.List;

/** The events of each revision, in order, with previous versions. Belongs to one thread. */
public final class EventLog {
    private final long base;
    private final List<List<Event>> events = new ArrayList<>();

    /** Creates an empty log whose first revision will be {@code base} + 1. */
    public EventLog(long base) {
        this.base = base;
    }

    /** The revision before the first one of the log. */
    public long base() {
        return base;
    }

    /** The last revision of the log, or {@link #base} if the log is empty. */
    public long last() {
        return base + events.size();
    }

    /** Adds the events of the next revision. */
    public void append(List<Event> changes) {
        events.add(List.copyOf(changes));
    }

    /** Removes the last revision and returns its events. */
    public List<Event> removeLast() {
        return events.removeLast();
    }

    /**
     * Returns the events of {@code revision}; an empty list if the log does not have that revision.
     */
    public List<Event> at(long revision) {
        return revision <= base || revision > last()
                ? List.of()
                : events.get((int) (revision - base - 1));
    }
}
