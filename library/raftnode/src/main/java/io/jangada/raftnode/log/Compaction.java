// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.log;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.storage.CompactedException;
import io.jangada.raft.storage.UnavailableException;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEffect;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.storage.GroupStorage;
import io.jangada.raftnode.storage.LogMemory;
import io.jangada.wal.SnapshotMark;
import java.util.function.Consumer;

/**
 * Removes the entries that a durable state covers, unless a member {@linkplain CatchUps needs them} and the disk has room for them. Belongs
 * to the node loop.
 */
public final class Compaction {
    private final Group group;
    private final Consumer<GroupEffect> effects;
    private final GroupStorage storage;
    private final long diskBytesMax;
    private final CatchUps catchUps;
    private final Consumer<SnapshotMark> cut;
    /** The last durable state. */
    private AppliedState durable = AppliedState.NONE;
    /** The log would begin after this index, if no member lagged. */
    private long wanted;
    /** The host needs the room of the entries up to this index. */
    private long forced;
    /** The applied index when the last snapshot for that room began. */
    private long triedIndex;
    /** About the size of the applied entries that count towards the next snapshot. */
    private long appliedBytes;

    /** @param cut lets the log begin after a mark */
    Compaction(Group group, Consumer<GroupEffect> effects, GroupStorage storage, long diskBytesMax,
            CatchUps catchUps, Consumer<SnapshotMark> cut) {
        this.group = group;
        this.effects = effects;
        this.storage = storage;
        this.diskBytesMax = diskBytesMax;
        this.catchUps = catchUps;
        this.cut = cut;
    }

    /** Records that {@code peer} gets the snapshot at {@code index}, and then needs the entries after it. */
    public void sending(long peer, long index) {
        catchUps.sending(peer, index);
    }

    /**
     * Records that another {@code bytes} of entries are applied. Returns whether a snapshot is due.
     */
    boolean applied(long bytes, long stateBytes) {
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
    void durable(AppliedState at, long made) {
        long toMax = Math.min(at.index(), group.core().basicStatus().applied());
        durable = at;
        wanted = Math.min(toMax, Math.max(forced, Math.max(toMax - group.config().catchUpEntries(),
                storage.indexBefore(catchUpBytes(), toMax))));
        appliedBytes = 0;
        compact(made);
    }

    /* The limit of the entries that stay behind a snapshot. A small log keeps a larger part of its size. */
    private long catchUpBytes() {
        return Math.min(storage.bytesMax(),
                (storage.bytesMax() + 3 * LogMemory.GROUP_BYTES_MIN) / 2);
    }

    /**
     * Removes the entries up to {@code index} as soon as possible. Members that need them will get a snapshot. This member makes one only
     * if its last one does not cover them.
     */
    public void force(long index) {
        long applied = group.core().basicStatus().applied();
        forced = Math.max(forced, index);
        wanted = Math.max(wanted, Math.min(forced, Math.min(durable.index(), applied)));
        maybeCompact();
        // A state does not cover the empty entries at the end of the log, and another snapshot would not either.
        if (Math.min(index, applied) > Math.max(wanted, storage.firstIndex() - 1)
                && applied > triedIndex) {
            effects.accept(new GroupEffect.MakeStateDurable());
        }
    }

    /** Records that the snapshot for which {@link #force} has asked has begun. */
    public void snapshotBegun() {
        triedIndex = group.core().basicStatus().applied();
    }

    /** Records that a snapshot has failed, so that another one may help. */
    public void notWritten() {
        triedIndex = 0;
    }

    /** Starts over, because the log is empty again. */
    void clear() {
        durable = AppliedState.NONE;
        wanted = 0;
        forced = 0;
        triedIndex = 0;
        appliedBytes = 0;
    }

    /** Asks for a {@link #compact}, if the log keeps entries for lagging members. */
    void maybeCompact() {
        if (wanted >= storage.firstIndex()) {
            effects.accept(new GroupEffect.AfterCore(new GroupEvent.CompactionDue()));
        }
    }

    /** Removes what no member needs. Unless {@code made} is 0, a member will get the snapshot at that index, and need the entries after it. */
    public void compact(long made) {
        long from = storage.firstIndex() - 1;
        long least = group.status().isOwnDiskFull() ? Math.max(forced, wanted) : forced;
        long to = catchUps.cutMax(from, wanted, least, group.core().status().progress());
        if (made > 0 && made >= Math.max(from, least)) {
            to = Math.min(to, made);
        }
        if (to > from) {
            try {
                cut.accept(
                        new SnapshotMark(new EntryId(storage.term(to), to), durable.confState()));
            } catch (CompactedException | UnavailableException e) {
                throw new IllegalStateException(
                        "internal error: cannot compact the Raft log, because it is"
                                + " missing the applied entry at index " + to
                                + "; please report this error",
                        e);
            }
        }
    }
}
