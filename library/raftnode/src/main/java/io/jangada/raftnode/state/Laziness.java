// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raftnode.protocol.internal.Envelope;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Whether this member is lazy in a group, and which entries cannot wait. The application makes a member lazy while nobody reads its state.
 * A lazy member learns of commits with the next entries or the leader's next tick, and applies entries in batches (ADR 20). Thread-safe.
 */
public final class Laziness {
    /* Written by the application, read by any thread. */
    private volatile @Nullable Predicate<Bytes> mayWait;
    private volatile boolean isLazy;

    /** Names the commands that lazy members may apply late. All members must name the same ones. */
    public void mayWait(Predicate<Bytes> command) {
        mayWait = command;
    }

    public boolean isLazy() {
        return isLazy;
    }

    /** Returns whether this is a change. One thread at a time. */
    public boolean lazy(boolean now) {
        if (isLazy == now) {
            return false;
        }
        isLazy = now;
        return true;
    }

    /** The index of the last of {@code entries} that {@code member} must apply at once, even if it is lazy; 0 if there is none. */
    public long lastAwaited(List<Entry> entries, long member) {
        for (int i = entries.size() - 1; i >= 0; i--) {
            if (isAwaited(entries.get(i), member)) {
                return entries.get(i).index();
            }
        }
        return 0;
    }

    /* Everybody waits for a change of membership, and for the empty entry of a new leader. */
    private boolean isAwaited(Entry entry, long member) {
        Bytes sealed = entry.data();
        Predicate<Bytes> command = mayWait;
        return entry.type() != EntryType.NORMAL || !Envelope.isSealed(sealed)
                || Envelope.mayBeOf(Envelope.proposer(sealed), member)
                || (command != null && !command.test(Envelope.body(sealed)));
    }
}
