// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.watch;

import io.jangada.api.mvcc.Event;
import io.jangada.mvcc.EventType;
import io.jangada.mvcc.WatchRequest;
import io.jangada.server.internal.apply.KvMessages;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the messages of events. The hub serves the watchers of one range in a row, so they share the messages and their computed sizes.
 * Belongs to the watch loop.
 */
final class EventMessages {
    /** Weak, because no turn counts the messages after they are sent. */
    private WeakReference<Built> last = new WeakReference<>(null);

    private record Built(List<io.jangada.mvcc.Event> events, boolean withPrevious,
            List<Event> messages) {}

    /** The caller changes neither list. */
    List<Event> of(List<io.jangada.mvcc.Event> events, WatchRequest request) {
        Built built = last.get();
        if (built != null && built.withPrevious == request.withPrevious()
                && built.events.equals(events)) {
            return built.messages;
        }
        List<Event> messages = new ArrayList<>(events.size());
        for (io.jangada.mvcc.Event event : events) {
            messages.add(message(event, request));
        }
        last = new WeakReference<>(new Built(events, request.withPrevious(), messages));
        return messages;
    }

    private static Event message(io.jangada.mvcc.Event event, WatchRequest request) {
        Event.Builder message = Event.newBuilder()
                .setType(event.type() == EventType.PUT
                        ? Event.EventType.PUT
                        : Event.EventType.DELETE)
                .setKv(KvMessages.message(event.keyValue()));
        if (request.withPrevious()) {
            event.previous().map(KvMessages::message).ifPresent(message::setPrevKv);
        }
        return message.build();
    }
}
