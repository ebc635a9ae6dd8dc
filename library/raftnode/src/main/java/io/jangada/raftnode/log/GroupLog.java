// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.log;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.StorageAppend;
import io.jangada.raft.StorageApply;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raft.storage.SnapshotOutOfDateException;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.state.AppliedIndex;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.storage.GroupStorage;
import io.jangada.raftnode.storage.WalClient;
import io.jangada.raftnode.storage.WalWriter;
import io.jangada.raftnode.trace.Timeline;
import io.jangada.wal.SnapshotMark;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log of a group, between the core and the log writer. Durable entries go into the storage in the order in which the core
 * submitted them. Belongs to the node loop, except the methods of {@link WalClient}, which only post to the group's inbox.
 */
public final class GroupLog implements GroupPart, WalClient {
    private static final Logger LOGGER = System.getLogger(GroupLog.class.getName());
    /** If so many appends are open, further responses are dropped. */
    public static final int OPEN_MAX = 1_000;
    /** About the memory that an entry takes beyond its encoded size. */
    private static final long ENTRY_BYTES = 16;

    private final Group group;
    private final Inbox inbox;
    private final GroupStorage storage;
    private final WalWriter writer;
    private final Timeline timeline;
    private final AppliedIndex applier;
    private final Retention retention;
    private ArrayDeque<StorageAppend> durable = new ArrayDeque<>(0);
    /** The append whose snapshot the state machine is restoring. */
    private @Nullable StorageAppend restoring;
    /** Null while the log is quiet. */
    private @Nullable Eviction eviction;
    private long useCount;
    /** The number of submitted appends that are not done. */
    private int openCount;
    /** The index of the last snapshot that the log writer has received. */
    private long snapshotIndex;
    /** The index up to which the state machine's state is durable. */
    private long durableStateIndex;

    public GroupLog(Group group, Inbox inbox, GroupStorage storage, WalWriter writer,
            AppliedIndex applier, Timeline timeline) {
        this.group = group;
        this.inbox = inbox;
        this.storage = storage;
        this.writer = writer;
        this.timeline = timeline;
        this.applier = applier;
        retention = new Retention(group, storage, writer.closedBytesMax(),
                new CatchUps(group.config(), group::nanos, group.health()::isReachable));
        storage.pages()
                .readWith(new PageReader(group, inbox, storage, writer.stored(group.id()))::read);
        storage.appliedTo(applier.index());
        durableStateIndex = applier.index();
        group.logBeginsAt(storage.firstIndex());
    }

    /** Decides which old entries this log keeps. */
    public Retention retention() {
        return retention;
    }

    /** Whether the log is above its limit on the disk, and memory lacks entries that wait for the state machine. */
    public boolean isOverLimit() {
        return writer.isOverLimit() && applier.index() + 1 < storage.firstIndexInMemory();
    }

    @Override
    public void tick(long nowTick) {
        storage.share().join();
    }

    @Override
    public void stop() {
        storage.release();
    }

    @Override
    public boolean isIdle() {
        return openCount == 0;
    }

    /** Frees the log's memory and returns true, unless the group has used the log since the last call. */
    public boolean maybeTrim() {
        if (useCount == storage.useCount()) {
            storage.trim();
            eviction = null;
            durable = new ArrayDeque<>(durable);
            return true;
        }
        useCount = storage.useCount();
        if (eviction != null) {
            eviction.evict();
        }
        return false;
    }

    /** The index up to which the state machine's state is durable. */
    public long durableStateIndex() {
        return durableStateIndex;
    }

    /** The number of submitted appends that are not done. */
    public int openCount() {
        return openCount;
    }

    /**
     * Submits {@code append} to the log writer, which posts {@link GroupEvent.Saved} once it is durable. Returns true instead if all earlier
     * appends are durable, and this one has nothing that must be. So a new commit index alone, and a follower's response to it, neither wait
     * for the disk nor wake another loop.
     *
     * <p>While the disk is full or hangs, the leader repeats its requests. Beyond {@link #OPEN_MAX}
     * open appends, this method drops responses, just as the network may lose them. The last open
     * append will report that all earlier ones are durable.
     */
    public boolean submit(StorageAppend append) {
        if (openCount >= OPEN_MAX && isAnswer(append)) {
            return false;
        }
        if (!append.snapshot().isEmpty()) {
            snapshotIndex = append.snapshot().index();
        }
        openCount++;
        HardState before = storage.initialState().hardState();
        if (openCount == 1 && !WalWriter.needsForce(append, before)) {
            writer.submitCommit(this, append.hardState());
            return true;
        }
        writer.submit(this, append);
        return false;
    }

    /** Whether no write and no read of the log is in progress. */
    public boolean isAtRest() {
        return openCount == 0 && !storage.pages().isReading();
    }

    /** Removes the whole log, which must be {@linkplain #isAtRest at rest}. The term and the vote stay. */
    public void clear() {
        storage.clear();
        if (writer.stored(group.id()).lastIndex() > 0 || !storage.durable().equals(EntryId.ZERO)) {
            writer.reset(this, storage.initialState().hardState());
        }
        retention.clear();
        eviction = null;
        snapshotIndex = 0;
        durableStateIndex = 0;
        group.logBeginsAt(storage.firstIndex());
    }

    private static boolean isAnswer(StorageAppend append) {
        return append.hardState().isEmpty() && append.entries().isEmpty()
                && append.snapshot().isEmpty();
    }

    @Override
    public long group() {
        return group.id();
    }

    @Override
    public void buffered(StorageAppend append) {
        timeline.written(append.entries());
    }

    @Override
    public void written(List<StorageAppend> appends) {
        for (int i = 0; i < appends.size(); i++) {
            timeline.forced(appends.get(i).entries());
        }
        inbox.post(new GroupEvent.Saved(appends));
    }

    @Override
    public void diskFull(boolean full) {
        inbox.post(() -> group.logFull(full));
    }

    @Override
    public void holdsLog(long index) {
        inbox.post(new GroupEvent.CompactionWanted(index));
    }

    @Override
    public void unreadable() {
        inbox.post(this::rescue);
    }

    @Override
    public void failed(Exception failure) {
        inbox.fail(failure);
    }

    /** Gives the log writer the entries in memory, and gives up the older ones, which the disk cannot give back. */
    private void rescue() {
        group.readFailed();
        long before = storage.firstIndexInMemory() - 1;
        writer.stored(group.id()).supply(LogTail.entriesAfter(storage, before));
        inbox.post(new GroupEvent.CompactionWanted(before));
    }

    /** Queues durable {@code appends} for {@link #nextDurable}. */
    public void saved(List<StorageAppend> appends) {
        durable.addAll(appends);
    }

    /** Removes the oldest durable append; null if there is none. After one with a snapshot, the others wait for {@link #endRestore}. */
    public @Nullable StorageAppend nextDurable() {
        StorageAppend next = restoring == null ? durable.poll() : null;
        if (next != null && !next.snapshot().isEmpty()) {
            restoring = next;
        }
        return next;
    }

    /** Returns the append whose snapshot the state machine has restored. */
    public StorageAppend endRestore() {
        StorageAppend append = requireNonNull(restoring);
        restoring = null;
        return append;
    }

    /** Puts a submitted {@code append} that is done into the storage, from which the core reads. */
    public void store(StorageAppend append) {
        openCount--;
        if (!append.snapshot().isEmpty()) {
            try {
                storage.applySnapshot(append.snapshot());
            } catch (SnapshotOutOfDateException e) {
                throw new IllegalStateException(
                        "internal error: Raft accepted a snapshot that is no newer than"
                                + " the stored one; please report this error",
                        e);
            }
            durableStateIndex = append.snapshot().index();
            group.logBeginsAt(storage.firstIndex());
        }
        if (!append.hardState().isEmpty()) {
            storage.setHardState(append.hardState());
        }
        storage.append(append.entries());
    }

    /** Records that the entries of {@code apply} wait for the state machine. */
    public void applying(StorageApply apply) {
        storage.applying(apply.entries());
    }

    /** Records that the state machine has applied {@code done}, up to {@code index}. Returns about the memory that these entries take. */
    public long applied(List<StorageApply> done, long index) {
        long bytes = 0;
        for (int i = 0; i < done.size(); i++) {
            List<Entry> entries = done.get(i).entries();
            storage.applied(entries);
            bytes += ENTRY_BYTES * entries.size() + Entry.encodedBytes(entries);
        }
        if (eviction == null) {
            eviction = new Eviction(group, storage,
                    done.getFirst().entries().getFirst().index() - 1);
        }
        eviction.applied(index, bytes);
        return bytes;
    }

    /** Records that the state {@code at} is durable, so that the log may drop its entries. */
    public void stateDurable(AppliedState at) {
        durableStateIndex = Math.max(durableStateIndex, at.index());
        retention.durable(at);
    }

    /** Lets the log begin after {@code mark}. Returns false, and does nothing, if a later snapshot is on its way to the disk. */
    public boolean maybeCompactTo(SnapshotMark mark) {
        if (mark.index() < snapshotIndex) {
            return false;
        }
        storage.compact(mark.index());
        writer.mark(this, mark);
        group.logBeginsAt(storage.firstIndex());
        LOGGER.log(Level.DEBUG, "log compacted group={0,number,#} first={1}", group(),
                storage.firstIndex());
        return true;
    }
}
