// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.model.internal.FrozenList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The core's work for the application (etcd raft: Ready). Immutable.
 *
 * <p>In synchronous mode, do these steps in order:
 * <ol>
 * <li>Save the {@link #snapshot}, then the {@link #entries} and the {@link #hardState}, so that a
 * crash keeps all three or none. With Jangada's {@code Wal}, make the snapshot's file durable, and
 * call {@code mark} and {@code append}. If {@link #mustSync} is true, call {@code force}.
 * <li>Give the snapshot, and then the entries, to the core's storage. The core reads the hard state
 * there only when it starts.
 * <li>Send the {@link #messages}. A leader's {@code AppendRequest}s may leave before the first step (Raft thesis 10.2.1).
 * <li>Load the snapshot into the state machine, and apply the {@link #committedEntries}.
 * <li>Serve the {@link #readStates} whose index is applied, and keep the others for later.
 * <li>Call {@code advance}.
 * </ol>
 *
 * <p>In asynchronous mode, send {@link #messages} at once, except vote requests, which wait until
 * {@link #storageAppend} is durable (see there). Give {@link #storageAppend} and
 * {@link #storageApply} to their threads. Do not call {@code advance}.
 */
public final class Ready {
    private final @Nullable SoftState softState;
    private final HardState hardState;
    private final List<ReadState> readStates;
    private final List<DroppedRead> droppedReads;
    private final List<Entry> entries;
    private final Snapshot snapshot;
    private final List<Entry> committedEntries;
    private final List<Message> messages;
    private final boolean mustSync;
    private final @Nullable StorageAppend storageAppend;
    private final @Nullable StorageApply storageApply;

    Ready(@Nullable SoftState softState, HardState hardState, List<ReadState> readStates,
            List<DroppedRead> droppedReads, List<Entry> entries, Snapshot snapshot,
            List<Entry> committedEntries, List<Message> messages,
            boolean mustSync,
            @Nullable StorageAppend storageAppend, @Nullable StorageApply storageApply) {
        this.softState = softState;
        this.hardState = hardState;
        this.readStates = List.copyOf(readStates);
        this.droppedReads = List.copyOf(droppedReads);
        this.entries = FrozenList.copyOf(entries);
        this.snapshot = snapshot;
        this.committedEntries = FrozenList.copyOf(committedEntries);
        this.messages = List.copyOf(messages);
        this.mustSync = mustSync;
        this.storageAppend = storageAppend;
        this.storageApply = storageApply;
    }

    /** The leader and this member's role, if one of them has changed. */
    public Optional<SoftState> softState() {
        return Optional.ofNullable(softState);
    }

    /** The hard state to save; {@link HardState#EMPTY} if it has not changed. */
    public HardState hardState() {
        return hardState;
    }

    /** The reads that you may serve once their index is applied. */
    public List<ReadState> readStates() {
        return readStates;
    }

    /** The reads of this member that the core will not answer. It is safe to read again. */
    public List<DroppedRead> droppedReads() {
        return droppedReads;
    }

    /** Entries to append to the stable log. */
    public List<Entry> entries() {
        return entries;
    }

    /** The snapshot to save; {@link Snapshot#EMPTY} if there is none. */
    public Snapshot snapshot() {
        return snapshot;
    }

    /**
     * Entries to apply, in order. Skip a normal entry without data: the leader has appended it at its
     * election, or in place of a membership change that it refused. Pass each membership change to
     * {@link RawNode#applyConfChange}, including those of {@link RawNode#bootstrap}. After a restart,
     * the entries after the snapshot come again.
     */
    public List<Entry> committedEntries() {
        return committedEntries;
    }

    /**
     * The messages to other members. The network may lose them. But after a
     * {@link Message.InstallSnapshot}, the leader sends that peer no more entries until the peer
     * responds. So you must always call {@link RawNode#reportSnapshot} when the transfer ends.
     */
    public List<Message> messages() {
        return messages;
    }

    /**
     * Whether the saved data must be durable before you send the messages. This is so for entries, a
     * snapshot, a new term and a vote. (etcd raft's MustSync ignores the snapshot, and leaves that
     * fsync to the application.) If this is false, you must still pass the hard state to your WAL,
     * so that the next fsync covers it.
     */
    public boolean mustSync() {
        return mustSync;
    }

    /**
     * In asynchronous mode, the work for the log writer. There always is some if {@link #messages}
     * has vote requests: the member must make its term and its own vote durable before it sends
     * them. Otherwise, it could become the leader, crash, and become the leader of the same term
     * again.
     */
    public Optional<StorageAppend> storageAppend() {
        return Optional.ofNullable(storageAppend);
    }

    /** In asynchronous mode: the work for the state machine. */
    public Optional<StorageApply> storageApply() {
        return Optional.ofNullable(storageApply);
    }
}
