// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.log;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.LocalEvent;
import io.jangada.raft.StorageAppend;
import io.jangada.raft.StorageApply;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.storage.SnapshotOutOfDateException;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.state.AppliedIndex;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEffect;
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
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The log of a group, between the core and the log writer. Durable entries go into the storage, and the core learns of them, both in the order
 * in which the core submitted them. {@link Compaction} decides which old entries it removes. Belongs to the node loop, except the methods of
 * {@link WalClient}, which only post events.
 */
public final class GroupLog implements GroupPart, WalClient {
    private static final Logger LOGGER = System.getLogger(GroupLog.class.getName());
    /** If so many appends are open, further responses are dropped. */
    public static final int OPEN_MAX = 1_000;
    /** About the memory that an entry takes beyond its encoded size. */
    private static final long ENTRY_BYTES = 16;
    /** A group that has not used its log for this long frees its memory. */
    private static final long TRIM_NANOS = Duration.ofSeconds(2).toNanos();

    private final Group group;
    private final Inbox inbox;
    private final Consumer<GroupEffect> effects;
    private final GroupStorage storage;
    private final WalWriter writer;
    private final Timeline timeline;
    private final AppliedIndex applier;
    private final Compaction compaction;
    private final PageReader pages;
    private final ReplayGuard replays;
    private final BooleanSupplier keepsData;
    private ArrayDeque<StorageAppend> durable = new ArrayDeque<>(0);
    /** The append whose snapshot the state machine is restoring. */
    private @Nullable StorageAppend restoring;
    /** Null while the log is quiet. */
    private @Nullable Eviction eviction;
    private boolean isTrimScheduled;
    private long useCount;
    /** The number of submitted appends that are not done. */
    private int openCount;
    /** The index of the last snapshot that the log writer has received. */
    private long snapshotIndex;
    /** The index up to which the state machine's state is durable. */
    private long durableStateIndex;

    /**
     * @param limitedToIndex see {@link ReplayGuard}
     * @param keepsData whether this member waits for a repair, and so must not compact its log
     */
    public GroupLog(Group group, Inbox inbox, Consumer<GroupEffect> effects, GroupStorage storage,
            WalWriter writer, AppliedIndex applier, Timeline timeline,
            LongSupplier limitedToIndex, BooleanSupplier keepsData) {
        this.keepsData = keepsData;
        this.group = group;
        this.inbox = inbox;
        this.effects = effects;
        this.storage = storage;
        this.writer = writer;
        this.timeline = timeline;
        this.applier = applier;
        compaction = new Compaction(group, effects, storage, writer.closedBytesMax(),
                new CatchUps(group.config(), group::nanos, group.health()::isReachable), this::cut);
        pages = new PageReader(group, inbox, storage, writer.stored(group.id()), compaction);
        replays = new ReplayGuard(group, compaction, limitedToIndex);
        storage.pages().readWith(pages::read);
        storage.appliedTo(applier.index());
        durableStateIndex = applier.index();
        group.logBeginsAt(storage.firstIndex());
    }

    public Compaction compaction() {
        return compaction;
    }

    public PageReader pages() {
        return pages;
    }

    /** Whether the log is above its limit on the disk, and memory lacks entries that wait for the state machine. */
    public boolean isOverLimit() {
        return writer.isOverLimit() && applier.index() + 1 < storage.firstIndexInMemory();
    }

    @Override
    public void tick(long nowTick) {
        storage.share().join();
        scheduleTrim();
        if (nowTick % group.config().electionTimeoutTicks() == 0) {
            compaction.maybeCompact();
        }
        replays.tick(nowTick);
    }

    @Override
    public void stop() {
        storage.release();
    }

    /**
     * Whether the log needs no ticks. Entries that it keeps for a member that is away need none: that member wakes the group when it
     * returns, and the log writer does when it needs their room.
     */
    @Override
    public boolean isIdle() {
        return openCount == 0 && replays.isIdle();
    }

    /* The group may sleep by then, so this needs a timer and not ticks. */
    private void scheduleTrim() {
        if (!isTrimScheduled) {
            isTrimScheduled = true;
            effects.accept(new GroupEffect.Schedule(new GroupEvent.TrimDue(), TRIM_NANOS));
        }
    }

    /** Frees the log's memory and returns true, unless the group has used the log since the last call. */
    public boolean maybeTrim() {
        isTrimScheduled = false;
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
        scheduleTrim();
        // A group may fall asleep right after a member has caught up, before a tick removes the entries that were kept for it.
        compaction.maybeCompact();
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
     * Submits {@code append} to the log writer. If all earlier appends are durable, and this one
     * has nothing that must be, it is done at once. So a new commit index alone, and a follower's
     * response to it, neither wait for the disk nor wake another loop.
     *
     * <p>While the disk is full or hangs, the leader repeats its requests. Beyond {@link #OPEN_MAX}
     * open appends, this method drops responses, just as the network may lose them. The last open
     * append will report that all earlier ones are durable.
     */
    public void submit(StorageAppend append) {
        if (openCount >= OPEN_MAX && isAnswer(append)) {
            return;
        }
        if (!append.snapshot().isEmpty()) {
            snapshotIndex = append.snapshot().index();
        }
        openCount++;
        HardState before = storage.initialState().hardState();
        if (openCount == 1 && !WalWriter.needsForce(append, before)) {
            writer.submitCommit(this, append.hardState());
            finish(append);
        } else {
            writer.submit(this, append);
        }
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
        compaction.clear();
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
        inbox.post(new GroupEvent.LogFull(full));
    }

    @Override
    public void holdsLog(long index) {
        inbox.post(new GroupEvent.SpaceWanted(index));
    }

    @Override
    public void unreadable() {
        inbox.post(new GroupEvent.LogUnreadable());
    }

    @Override
    public void failed(Exception failure) {
        inbox.fail(failure);
    }

    /** Gives the log writer the entries in memory, and gives up the older ones, which the disk cannot give back. */
    public void rescue() {
        group.readFailed();
        long before = storage.firstIndexInMemory() - 1;
        writer.stored(group.id()).supply(LogTail.entriesAfter(storage, before));
        compaction.force(before);
    }

    public void saved(List<StorageAppend> appends) {
        durable.addAll(appends);
        tellDurable();
    }

    /*
     * A snapshot is not done before the state machine has restored it. Later appends wait for that.
     */
    private void tellDurable() {
        while (restoring == null && !durable.isEmpty()) {
            StorageAppend append = durable.remove();
            if (append.snapshot().isEmpty()) {
                finish(append);
            } else {
                restoring = append;
                effects.accept(new GroupEffect.RestoreSnapshot(append.snapshot().id()));
            }
        }
    }

    /** The snapshot that the state machine is restoring. There must be one. */
    public Snapshot restoring() {
        return requireNonNull(restoring).snapshot();
    }

    public void restored() {
        finish(requireNonNull(restoring));
        restoring = null;
        tellDurable();
    }

    private void finish(StorageAppend append) {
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
            moveFirstIndex();
        }
        if (!append.hardState().isEmpty()) {
            storage.setHardState(append.hardState());
        }
        storage.append(append.entries());
        for (int i = 0; i < append.responses().size(); i++) {
            Message response = append.responses().get(i);
            if (response.to() == group.memberId()) {
                effects.accept(new GroupEffect.StepCore(new LocalEvent.Released(response)));
            } else {
                effects.accept(new GroupEffect.Respond(response));
            }
        }
        append.done().map(GroupEffect.StepCore::new).ifPresent(effects);
    }

    private void moveFirstIndex() {
        group.logBeginsAt(storage.firstIndex());
        effects.accept(new GroupEffect.DropSnapshots(storage.firstIndex()));
    }

    /** Tells the core and the storage what is applied. Returns whether the log is so full that a snapshot of {@code stateBytes} is due. */
    public boolean applied(GroupEvent.Applied done, long stateBytes) {
        long bytes = 0;
        for (StorageApply apply : done.applies()) {
            effects.accept(new GroupEffect.StepCore(apply.done()));
            storage.applied(apply.entries());
            bytes += ENTRY_BYTES * apply.entries().size() + Entry.encodedBytes(apply.entries());
        }
        if (eviction == null) {
            eviction = new Eviction(group, storage,
                    done.applies().getFirst().entries().getFirst().index() - 1);
        }
        eviction.applied(done.index(), bytes);
        return compaction.applied(bytes, stateBytes);
    }

    /** Removes old entries, because the state {@code at} is durable. For {@code made}, see {@link Compaction#compact}. */
    public void stateDurable(AppliedState at, long made) {
        durableStateIndex = Math.max(durableStateIndex, at.index());
        compaction.durable(at, made);
    }

    private void cut(SnapshotMark mark) {
        if (keepsData.getAsBoolean()) {
            return;
        }
        if (mark.index() < snapshotIndex) {
            return; // A snapshot is on its way to the disk, and will remove these entries.
        }
        storage.compact(mark.index());
        writer.mark(this, mark);
        moveFirstIndex();
        LOGGER.log(Level.DEBUG, "log compacted group={0,number,#} first={1}", group(),
                storage.firstIndex());
    }
}
