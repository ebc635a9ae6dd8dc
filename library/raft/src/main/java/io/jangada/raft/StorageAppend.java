// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.model.internal.FrozenList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The work for the log writer in asynchronous mode (etcd raft: MsgStorageAppend). Perform the
 * appends in the order in which the core issues them. Once an append is durable, release its
 * responses: send those to other members, and step those to this member as
 * {@link LocalEvent.Released}. Then step {@link #done}. An append without responses and
 * {@code done} need not be durable. Immutable.
 */
public final class StorageAppend {
    private final HardState hardState;
    private final List<Entry> entries;
    private final Snapshot snapshot;
    private final List<Message> responses;
    private final LocalEvent.@Nullable StorageAppended done;

    /** Copies the lists; {@code done} may be null. */
    public StorageAppend(HardState hardState, List<Entry> entries, Snapshot snapshot,
            List<Message> responses,
            LocalEvent.@Nullable StorageAppended done) {
        this.hardState = hardState;
        this.entries = FrozenList.copyOf(entries);
        this.snapshot = snapshot;
        this.responses = List.copyOf(responses);
        this.done = done;
    }

    /** The hard state to save; {@link HardState#EMPTY} if it has not changed. */
    public HardState hardState() {
        return hardState;
    }

    /** The entries to append. They replace the log from the first one's index on. */
    public List<Entry> entries() {
        return entries;
    }

    /**
     * The snapshot that replaces the log; {@link Snapshot#EMPTY} if there is none. Once it is durable, put it into the state machine's
     * queue, behind each earlier {@link StorageApply}. Do so before you step {@link #done}.
     */
    public Snapshot snapshot() {
        return snapshot;
    }

    /**
     * The messages to other members or to this one that you may release once this append is
     * durable.
     */
    public List<Message> responses() {
        return responses;
    }

    /** The same append with additional responses. */
    public StorageAppend withResponses(List<Message> more) {
        if (more.isEmpty()) {
            return this;
        }
        List<Message> all = new ArrayList<>(responses);
        all.addAll(more);
        return new StorageAppend(hardState, entries, snapshot, all, done);
    }

    /** The event to step once this append is durable and its responses are released. */
    public Optional<LocalEvent.StorageAppended> done() {
        return Optional.ofNullable(done);
    }
}
