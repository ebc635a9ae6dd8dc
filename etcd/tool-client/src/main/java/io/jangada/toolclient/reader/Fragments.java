// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import io.jangada.api.etcd.WatchResponse;
import io.jangada.api.mvcc.Event;
import java.util.ArrayList;
import java.util.List;

/** Regroups the fragments of watch responses into whole revisions. etcd may split a response inside a revision (etcd: sendFragments). */
final class Fragments {
    private final List<Event> held = new ArrayList<>();

    /** Returns the revisions that {@code response} completes, and holds back the one that the next fragment may continue. */
    WatchResponse wholeRevisions(WatchResponse response) {
        if (response.getEventsCount() == 0 || (held.isEmpty() && !response.getFragment())) {
            return response;
        }
        held.addAll(response.getEventsList());
        long open = response.getFragment() ? held.getLast().getKv().getModRevision() : 0;
        List<Event> whole = held.stream().takeWhile(event -> event.getKv().getModRevision() != open)
                .toList();
        held.subList(0, whole.size()).clear();
        return response.toBuilder().clearEvents().addAllEvents(whole).build();
    }

    long heldBytes() {
        return held.stream().mapToLong(Event::getSerializedSize).sum();
    }
}
