// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.log;

import io.jangada.raft.LocalEvent;
import io.jangada.raft.StorageAppend;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.InvariantViolation;
import io.jangada.raft.model.Message;
import io.jangada.raft.node.Node;
import io.jangada.raft.storage.CompactedException;
import io.jangada.raft.storage.SnapshotOutOfDateException;
import io.jangada.raft.storage.UnavailableException;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.apply.EntryApplier;
import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.group.GroupEvent;
import io.jangada.raftnode.group.GroupLoop;
import io.jangada.raftnode.group.GroupPart;
import io.jangada.raftnode.group.Observers;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.raftnode.snapshots.ReceivedSnapshot;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.storage.GroupStorage;
import io.jangada.raftnode.storage.WalClient;
import io.jangada.raftnode.storage.WalWriter;
import io.jangada.raftnode.trace.Timeline;
import io.jangada.wal.SnapshotMark;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The log of a group. It connects the core, the log writer and the snapshots. Durable entries go
 * into the storage, and the core learns of them, both in the order in which the core submitted
 * them. {@link Compaction} decides which old entries it removes. Belongs to the node
 * loop, except {@link #firstIndex} and the methods of {@link WalClient} and
 * {@link Snapshots.Owner}.
 */
public final class GroupLog implements GroupPart, WalClient, Snapshots.Owner {
    private static final Logger LOGGER = System.getLogger(GroupLog.class.getName());
    /** If so many appends are open, further responses are dropped. */
    public static final int OPEN_MAX = 1_000;

    private final Group group;
    private final GroupLoop loop;
    private final Observers observers;
    private final GroupStorage storage;
    private final Snapshots snapshots;
    private final WalWriter writer;
    private final Timeline timeline;
    private final Node node;
    private final EntryApplier<?> applier;
    private final Consumer<Message> responses;
    private final Compaction compaction;
    private final QuietTimer quietTimer;
    private ArrayDeque<StorageAppend> durable = new ArrayDeque<>(0);
    private boolean restoring;
    /** Whether the disk still has a log that begins beyond the state, and that the {@link GroupRecovery} has left out. */
    private boolean keepsUnusedLog;
    /** The number of submitted appends that are not done. */
    private int openCount;
    /** The index of the last snapshot that the log writer has received. */
    private long snapshotIndex;
    /** The index up to which the state machine's state is durable. */
    private long durableStateIndex;
    /** Written by the node loop, read by any thread. */
    private volatile long firstIndex;

    /** @param responses sends the messages that have waited for the disk */
    public GroupLog(Group group, GroupLoop loop, Observers observers, GroupStorage storage,
            Snapshots snapshots, WalWriter writer, Timeline timeline, CatchUps catchUps, Node node,
            EntryApplier<?> applier, Consumer<Message> responses) {
        this.responses = responses;
        this.group = group;
        this.loop = loop;
        this.observers = observers;
        this.storage = storage;
        this.snapshots = snapshots;
        this.writer = writer;
        this.timeline = timeline;
        this.node = node;
        this.applier = applier;
        compaction = new Compaction(group, loop, storage, snapshots, writer.closedBytesMax(),
                catchUps, node, this::cut);
        storage.pages().readWith(new PageReader(group, loop, storage, writer.stored(group.id()),
                node, compaction::force)::read);
        storage.flow().wakeWith(node::entriesLoaded);
        // A group may fall asleep right after a member has caught up, before a tick removes the entries that were kept for it.
        quietTimer = new QuietTimer(loop, storage, compaction::compact, this::trim);
        storage.appliedTo(applier.index());
        durableStateIndex = applier.index();
        keepsUnusedLog = writer.stored(group.id()).mark().index() > storage.lastIndex();
        moveFirstIndex();
    }

    /** Whether the log is above its limit on the disk, and memory lacks entries that wait for the state machine. */
    public boolean isOverLimit() {
        return writer.isOverLimit() && applier.index() + 1 < storage.firstIndexInMemory();
    }

    @Override
    public void tick(long nowTick) {
        storage.share().join();
        quietTimer.set();
        if (nowTick % group.config().electionTimeoutTicks() == 0) {
            compaction.compact();
        }
    }

    @Override
    public void stop() {
        storage.release();
        snapshots.stop();
    }

    /**
     * Whether the log needs no ticks. Entries that it keeps for a member that is away need none: that member wakes the group when it
     * returns, and the log writer does when it needs their room.
     */
    @Override
    public boolean isIdle() {
        return openCount == 0;
    }

    private void trim() {
        storage.trim();
        applier.trim();
        durable = new ArrayDeque<>(durable);
    }

    /** Begins to remove the entries up to {@code index}, unless the core has not heard yet that they are applied. */
    boolean maybeCutTo(long index) {
        if (node.status().applied() < index) {
            return false;
        }
        compaction.force(index);
        return true;
    }

    /** The first index that the log still has; any thread. */
    public long firstIndex() {
        return firstIndex;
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
            snapshots.accepted(append.snapshot().id());
        }
        if (keepsUnusedLog && !(append.entries().isEmpty() && append.snapshot().isEmpty())) {
            replaceUnusedLog();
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

    /* A leader sends its log, which has all committed entries (Raft thesis 3.6.1). */
    private void replaceUnusedLog() {
        keepsUnusedLog = false;
        long index = storage.lastIndex();
        try {
            writer.reset(this, new SnapshotMark(new EntryId(storage.term(index), index),
                    storage.initialState().confState()));
        } catch (CompactedException | UnavailableException impossible) {
            throw new InvariantViolation("the log has no term at index " + index);
        }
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
        loop.execute(() -> {
            durable.addAll(appends);
            tellDurable();
        });
    }

    @Override
    public void diskFull(boolean full) {
        loop.submit(new GroupEvent.LogFull(full));
    }

    @Override
    public void holdsLog(long index) {
        loop.execute(() -> compaction.force(index));
    }

    @Override
    public void unreadable() {
        loop.execute(() -> {
            loop.handle(new GroupEvent.ReadFailed(loop.nanos()));
            writer.stored(group.id())
                    .supply(LogTail.entriesAfter(storage, storage.firstIndexInMemory() - 1));
            compaction.force(storage.firstIndexInMemory() - 1);
        });
    }

    @Override
    public void failed(Exception failure) {
        loop.fail(failure);
    }

    /*
     * A snapshot is not done before the state machine has restored it. Later appends wait for that.
     */
    private void tellDurable() {
        while (!restoring && !durable.isEmpty()) {
            StorageAppend append = durable.remove();
            if (append.snapshot().isEmpty()) {
                finish(append);
            } else {
                restore(append);
            }
        }
    }

    private void restore(StorageAppend append) {
        ReceivedSnapshot file = snapshots.take(append.snapshot().id());
        if (file == null) {
            throw new IllegalStateException(
                    "no file for the snapshot " + append.snapshot().id());
        }
        restoring = true;
        applier.restore(file, () -> loop.execute(() -> {
            restoring = false;
            loop.handle(new GroupEvent.MembershipChanged(append.snapshot().index(),
                    append.snapshot().confState(), MemberAddresses.decode(append.snapshot().data()),
                    true));
            snapshots.restored();
            snapshots.countFrom(append.snapshot().index());
            finish(append);
            tellDurable();
        }));
    }

    private void finish(StorageAppend append) {
        openCount--;
        if (!append.snapshot().isEmpty()) {
            try {
                storage.applySnapshot(append.snapshot());
            } catch (SnapshotOutOfDateException e) {
                throw new IllegalStateException("the core accepted an old snapshot", e);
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
                node.step(new LocalEvent.Released(response));
            } else {
                responses.accept(response);
            }
        }
        append.done().ifPresent(node::step);
    }

    private void moveFirstIndex() {
        firstIndex = storage.firstIndex();
        snapshots.firstIndex(firstIndex);
    }

    @Override
    public void takeState(Consumer<StateSnapshot> then) {
        applier.takeState(then);
    }

    @Override
    public long applied() {
        return applier.index();
    }

    @Override
    public void durable(AppliedState at, Runnable cut) {
        CompletableFuture<?> unusedEnd = node.fullStatus()
                .thenAccept(core -> loop.execute(() -> {
                    durableStateIndex = Math.max(durableStateIndex, at.index());
                    compaction.durable(at, core.progress());
                    cut.run();
                    observers.tell(one -> one.snapshotTaken(at));
                }));
    }

    @Override
    public boolean isLogFull(long appliedBytes) {
        return compaction.applied(appliedBytes);
    }

    @Override
    public void sending(long peer, long index) {
        compaction.catchUps().sending(peer, index);
    }

    private void cut(SnapshotMark mark) {
        if (mark.index() < snapshotIndex) {
            return; // A snapshot is on its way to the disk, and will remove these entries.
        }
        storage.compact(mark.index());
        writer.mark(this, mark);
        moveFirstIndex();
        LOGGER.log(Level.DEBUG, "log cut group={0,number,#} first={1}", group(), firstIndex);
    }

    @Override
    public void notWritten(Exception failure) {
        compaction.notWritten();
        observers.tell(one -> one.snapshotFailed(failure));
    }

    @Override
    public void reportSnapshot(long peer, boolean delivered) {
        node.step(new LocalEvent.SnapshotReport(peer, delivered));
    }

    @Override
    public void received(Message.InstallSnapshot header) {
        node.step(header);
    }
}
