// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.log;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.storage.CompactedException;
import io.jangada.raft.storage.UnavailableException;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.storage.GroupStorage;
import io.jangada.raftnode.storage.LogMemory;
import io.jangada.wal.SnapshotMark;
import java.util.Optional;

/**
 * Decides which old entries the log keeps. It may drop those that a durable state covers, unless a member {@linkplain CatchUps needs them}
 * and the disk has room for them. {@code Compaction} acts on these answers. Belongs to the node loop.
 */
public final class Retention {
    private final Group group;
    private final GroupStorage storage;
    private final long diskBytesMax;
    private final CatchUps catchUps;
    /** The last durable state. */
    private AppliedState durable = AppliedState.NONE;
    /** The log would begin after this index, if no member lagged. */
    private long wanted;
    /** The host needs the room of the entries up to this index. */
    private long forced;
    /** The index of a snapshot that is made for a member, and that no member has been offered yet; 0 if there is none. */
    private long madeIndex;
    /** About the size of the applied entries that count towards the next snapshot. */
    private long appliedBytes;

    Retention(Group group, GroupStorage storage, long diskBytesMax, CatchUps catchUps) {
        this.group = group;
        this.storage = storage;
        this.diskBytesMax = diskBytesMax;
        this.catchUps = catchUps;
    }

    /** Records that a member will get the snapshot at {@code index}, and then needs the entries after it. 0 stands for none. */
    public void madeForPeer(long index) {
        madeIndex = index;
    }

    /** Records that {@code peer} gets the snapshot at {@code index} now. */
    public void sending(long peer, long index) {
        catchUps.sending(peer, index);
        madeIndex = 0;
    }

    /** Records that another {@code bytes} of entries are applied. Returns whether the log is so full that a snapshot of {@code stateBytes} is due. */
    public boolean applied(long bytes, long stateBytes) {
        appliedBytes += bytes;
        return appliedBytes > storage.bytesMax() && appliedBytes > snapshotWorthBytes(stateBytes);
    }

    /*
     * A snapshot should free a quarter of what it writes, or a large state keeps the disk busy (Raft thesis 5.1.3 weighs the same). Most of
     * the log's room stays for members that lag.
     */
    private long snapshotWorthBytes(long stateBytes) {
        long roomBytes = storage.share().partOf(diskBytesMax);
        return Math.min(stateBytes, roomBytes) / 4;
    }

    /** Records that the state {@code at} is durable. A few entries stay on the disk, for followers that lag a little. */
    void durable(AppliedState at) {
        long toMax = Math.min(at.index(), group.core().basicStatus().applied());
        durable = at;
        wanted = Math.min(toMax, Math.max(forced, Math.max(toMax - group.config().catchUpEntries(),
                storage.indexBefore(catchUpBytes(), toMax))));
        appliedBytes = 0;
    }

    /* The limit of the entries that stay behind a snapshot. A small log keeps a larger part of its size. */
    private long catchUpBytes() {
        return Math.min(storage.bytesMax(),
                (storage.bytesMax() + 3 * LogMemory.GROUP_BYTES_MIN) / 2);
    }

    /** Gives up the entries up to {@code index}, whoever needs them. Returns whether a newer durable state would cover more of them. */
    public boolean force(long index) {
        long applied = group.core().basicStatus().applied();
        forced = Math.max(forced, index);
        wanted = Math.max(wanted, Math.min(forced, Math.min(durable.index(), applied)));
        return Math.min(index, applied) > Math.max(wanted, storage.firstIndex() - 1);
    }

    /** Whether the log has entries that it would drop if no member lagged. */
    public boolean hasSpareEntries() {
        return wanted >= storage.firstIndex();
    }

    /** The mark after which the log should begin; empty if it should stay as it is. */
    public Optional<SnapshotMark> nextMark() {
        long from = storage.firstIndex() - 1;
        long least = group.status().isOwnDiskFull() ? Math.max(forced, wanted) : forced;
        long to = catchUps.cutMax(from, wanted, least, group.core().status().progress());
        if (madeIndex > 0 && madeIndex >= Math.max(from, least)) {
            to = Math.min(to, madeIndex);
        }
        return to > from ? Optional.of(markAt(to)) : Optional.empty();
    }

    private SnapshotMark markAt(long index) {
        try {
            return new SnapshotMark(new EntryId(storage.term(index), index), durable.confState());
        } catch (CompactedException | UnavailableException e) {
            throw new IllegalStateException(
                    "internal error: cannot compact the Raft log, because it is"
                            + " missing the applied entry at index " + index
                            + "; please report this error",
                    e);
        }
    }

    /** Starts over, because the log is empty again. */
    void clear() {
        durable = AppliedState.NONE;
        wanted = 0;
        forced = 0;
        appliedBytes = 0;
    }
}
