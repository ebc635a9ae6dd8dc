// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.Ready;
import io.jangada.raft.model.Entry;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.raftnode.trace.internal.LogListener;
import java.util.ArrayList;
import java.util.List;

/** Tells each {@link LogListener} of a group how a {@link Ready} changes the log. Belongs to the node loop. */
final class LogListeners {
    private final List<LogListener> listeners = new ArrayList<>(0);
    private long lastIndex;

    /** Adds a listener to a log that ends at {@code index}. Call it between two turns of the node. */
    void add(LogListener listener, long index) {
        listeners.add(listener);
        lastIndex = index;
        listener.missedTo(index);
    }

    void handle(Ready ready) {
        for (int i = 0; i < listeners.size(); i++) {
            tell(listeners.get(i), ready);
        }
        if (!ready.entries().isEmpty()) {
            lastIndex = ready.entries().getLast().index();
        }
    }

    private void tell(LogListener listener, Ready ready) {
        if (!ready.snapshot().isEmpty()) {
            listener.missedTo(ready.snapshot().index());
        }
        List<Entry> entries = ready.entries();
        if (!entries.isEmpty() && entries.getFirst().index() <= lastIndex) {
            listener.truncatedTo(entries.getFirst().index() - 1);
        }
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (Envelope.isCommand(entry)) {
                listener.appended(entry.term(), entry.index(), Envelope.body(entry.data()));
            }
        }
        if (!ready.hardState().isEmpty()) {
            listener.committedTo(ready.hardState().term(), ready.hardState().commit());
        }
    }
}
