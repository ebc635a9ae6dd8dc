// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.apply;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.internal.FrozenList;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.protocol.internal.Envelope;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/**
 * Committed entries as the state machine sees them. Each {@link Command} is made when the state
 * machine asks for it. So the JIT compiler can leave out the commands that the state machine does
 * not keep. Thread-safe: immutable.
 */
final class CommandBatch extends AbstractList<Command> implements RandomAccess {
    private final List<Entry> entries;

    /** The commands of {@code sealed} from {@code begin} on. Each entry holds an {@link Envelope}. */
    CommandBatch(List<Entry> sealed, int begin) {
        entries = FrozenList.copyOf(sealed, begin, sealed.size());
    }

    @Override
    public Command get(int position) {
        Entry entry = entries.get(position);
        return new Command(entry.term(), entry.index(), Envelope.body(entry.data()));
    }

    @Override
    public int size() {
        return entries.size();
    }
}
