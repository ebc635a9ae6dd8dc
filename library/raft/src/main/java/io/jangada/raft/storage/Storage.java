// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.storage;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Snapshot;
import java.util.List;

/**
 * The stable log, as the core reads it. The application writes it (etcd raft: Storage). Only the
 * thread that steps the core calls these methods; they must not block.
 */
public interface Storage {

    /**
     * The state with which a core starts.
     *
     * @param hardState {@link HardState#EMPTY} if none was ever saved
     * @param confState the membership at the snapshot after which the log continues
     */
    record InitialState(HardState hardState, ConfState confState) {}

    /** The saved hard state and the membership of the latest snapshot. */
    InitialState initialState();

    /**
     * The entries in [from, to), as long as the sum of their {@link Entry#encodedBytes()} is at
     * most {@code bytesMax}, but at least one. They may end earlier, at an entry that is not loaded.
     *
     * @throws CompactedException if {@code from} is before {@link #firstIndex()}
     */
    List<Entry> entries(long from, long to, long bytesMax) throws CompactedException;

    /**
     * Whether {@link #entries} can begin at {@code index} now. A storage that has this entry only on its disk begins to read it, and
     * returns false. The core goes on without the entry, until the application calls {@link io.jangada.raft.RawNode#entriesLoaded}.
     *
     * @param index the index of an entry that this storage has
     */
    default boolean maybeLoad(long index) {
        return true;
    }

    /**
     * Whether the core may take more committed entries for the state machine now. Groups that share a process can thus share one limit.
     * After false, the application calls {@link io.jangada.raft.RawNode#entriesLoaded} once there is room.
     */
    default boolean mayApply() {
        return true;
    }

    /** Like {@link #mayApply}, for entries that the leader sends to {@code peer}. Meanwhile the peer gets only appends without entries. */
    default boolean maySend(long peer) {
        return true;
    }

    /**
     * The first index from {@code from} on whose entry may be a change of membership; beyond {@link #lastIndex()} if there is none. A
     * storage that loads entries should know this exactly: a member does not campaign while it may have such a change to apply.
     */
    default long nextConfChange(long from) {
        return from;
    }

    /**
     * The term of the entry at {@code index}. This also works for the index before the first entry:
     * the log keeps the term of the snapshot's last entry.
     *
     * @throws CompactedException if {@code index} is before {@code firstIndex() - 1}
     * @throws UnavailableException if {@code index} is after {@link #lastIndex()}
     */
    long term(long index) throws CompactedException, UnavailableException;

    /** The index of the last entry; without entries, the index of the snapshot. */
    long lastIndex();

    /** The index of the first entry; without entries, the index that the next entry will get. */
    long firstIndex();

    /**
     * A snapshot for a follower whose next entry is compacted.
     *
     * @throws SnapshotTemporarilyUnavailableException if the snapshot is not ready yet; the
     *     core asks again later
     */
    Snapshot snapshot() throws SnapshotTemporarilyUnavailableException;
}
