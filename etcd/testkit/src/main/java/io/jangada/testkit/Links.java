// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The links between members, which can be cut. Thread-safe. */
final class Links {
    private record Link(long from, long to) {}

    private final Set<Link> cut = ConcurrentHashMap.newKeySet();
    private final Set<Long> silent = ConcurrentHashMap.newKeySet();
    /**
     * The pending connection events of links that were cut when they connected. Guarded by this
     * object's lock.
     */
    private final Map<Link, Runnable> meetings = new LinkedHashMap<>();

    boolean isCut(long from, long to) {
        return silent.contains(from) || cut.contains(new Link(from, to));
    }

    /** Cuts all links between {@code some} and {@code others}, in both directions. */
    void cut(Collection<Long> some, Collection<Long> others) {
        for (long one : some) {
            for (long other : others) {
                cut.add(new Link(one, other));
                cut.add(new Link(other, one));
            }
        }
    }

    /** Restores all links, and runs the pending connection events. */
    synchronized void heal() {
        cut.clear();
        List<Runnable> due = List.copyOf(meetings.values());
        meetings.clear();
        due.forEach(Runnable::run);
    }

    /**
     * Runs {@code meeting} now, or when the link is restored. Of several events for one link, only
     * the last one runs.
     */
    synchronized void meet(long from, long to, Runnable meeting) {
        if (isCut(from, to)) {
            meetings.put(new Link(from, to), meeting);
        } else {
            meeting.run();
        }
    }

    /** Drops all messages from {@code member} while {@code meanwhile} runs. */
    void silence(long member, Runnable meanwhile) {
        silent.add(member);
        try {
            meanwhile.run();
        } finally {
            silent.remove(member);
        }
    }
}
