// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.apply;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.internal.FrozenList;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.loops.ApplyLoop;
import io.jangada.raftnode.protocol.internal.Envelope;
import java.util.AbstractList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.RandomAccess;

/**
 * Committed entries as the state machine sees them. Each {@link Command} is made when the state
 * machine asks for it. So the JIT compiler can leave out the commands that the state machine does
 * not keep. Any thread may read it; only the apply loop uses {@link #current}.
 *
 * <p>A state machine shows progress by taking the next command. Threads that read at the same time may miscount that, and nothing else.
 */
public final class CommandBatch extends AbstractList<Command> implements RandomAccess {
    /** Further passes over a batch are no progress: the state machine may be retrying it for ever. */
    private static final int PASSES_MAX = 4;

    private final List<Entry> entries;
    private final ApplyLoop loop;
    /** The position of the command that counts as progress next. */
    private int expected;
    private int passCount;
    /** The position of the command that a loop over the batch has reached; -1 outside of a loop. */
    private int current = -1;

    /** The commands of {@code sealed} from {@code begin} on. Each entry holds an {@link Envelope}. */
    CommandBatch(List<Entry> sealed, int begin, ApplyLoop loop) {
        this.loop = loop;
        entries = FrozenList.copyOf(sealed, begin, sealed.size());
    }

    @Override
    public Command get(int position) {
        Entry entry = entries.get(position);
        if (position == expected && passCount < PASSES_MAX) {
            loop.progressed();
            expected = position + 1;
            if (expected == size()) {
                expected = 0;
                passCount++;
            }
        }
        return new Command(entry.term(), entry.index(), Envelope.body(entry.data()));
    }

    @Override
    public int size() {
        return entries.size();
    }

    @Override
    public Iterator<Command> iterator() {
        return new Iterator<>() {
            private int next;

            @Override
            public boolean hasNext() {
                if (next == size()) {
                    current = -1;
                }
                return next < size();
            }

            @Override
            public Command next() {
                if (next == size()) {
                    throw new NoSuchElementException();
                }
                current = next++;
                return get(current);
            }
        };
    }

    /** The command at which a loop over the batch has ended early, as by an exception. */
    public Optional<Command> current() {
        return current < 0 ? Optional.empty() : Optional.of(get(current));
    }

    /** Whether a command begins with the eight bytes of {@code prefix}. */
    public boolean anyBeginsWith(long prefix) {
        for (int i = 0; i < entries.size(); i++) {
            Bytes sealed = entries.get(i).data();
            if (sealed.size() >= Envelope.HEADER_BYTES + Long.BYTES
                    && sealed.longAt(Envelope.HEADER_BYTES) == prefix) {
                return true;
            }
        }
        return false;
    }
}
