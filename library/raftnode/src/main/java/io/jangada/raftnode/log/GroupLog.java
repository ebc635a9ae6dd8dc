// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.log;

import io.jangada.raft.LocalEvent;
import io.jangada.raft.StorageAppend;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Message;
import io.jangada.raft.node.Node;
import io.jangada.raft.storage.SnapshotOutOfDateException;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.apply.EntryApplier;
import io.jangada.raftnode.group.GroupParts;
import io.jangada.raftnode.host.WalClient;
import io.jangada.raftnode.host.WalWriter;
import io.jangada.raftnode.membership.MemberAddresses;
import io.jangada.raftnode.snapshots.ReceivedSnapshot;
import io.jangada.raftnode.snapshots.Snapshots;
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
 * {@link Snapshots.Group}.
 */
public final class GroupLog implements WalClient, Snapshots.Group {
    private static final Logger LOGGER = System.getLogger(GroupLog.class.getName());
    /** If so many appends are open, further responses are dropped. */
    public static final int OPEN_MAX = 1_000;

    private final GroupParts parts;
    private final Node node;
    private final EntryApplier<?> applier;
    private final FullDisks fullDisks;
    private final Consumer<Message> responses;
    private final Compaction compaction;
    private final QuietTimer quietTimer;
    private ArrayDeque<StorageAppend> durable = new ArrayDeque<>(0);
    private boolean restoring;
    private boolean isBacklogFull;
    /** The number of submitted appends that are not done. */
    private int openCount;
    /** The index of the last snapshot that the log writer has received. */
    private long snapshotIndex;
    /** The index up to which the state machine's state is durable. */
    private long durableStateIndex;
    /** Written by the node loop, read by any thread. */
    private volatile long firstIndex;

    /** @param responses sends the messages that have waited for the disk */
    public GroupLog(GroupParts parts, Node node, EntryApplier<?> applier, FullDisks fullDisks,
            Consumer<Message> responses) {
        this.responses = responses;
        this.parts = parts;
        this.node = node;
        this.applier = applier;
        this.fullDisks = fullDisks;
        compaction = new Compaction(parts, node, this::cut);
        parts.storage().pages().readWith(new PageReader(parts, node, compaction::force)::read);
        parts.storage().place().wakeWith(node::entriesLoaded);
        // A group may fall asleep right after a member has caught up, before a tick removes the entries that were kept for it.
        quietTimer = new QuietTimer(parts, compaction::look, this::trim);
        parts.storage().appliedTo(applier.index());
        durableStateIndex = applier.index();
        moveFirstIndex();
    }

    /**
     * Called at each tick.
     *
     * @param applyLags whether the state machine lags. A burst also pushes unapplied entries out of memory, and must not count as a full disk
     */
    public void tick(long now, boolean applyLags) {
        parts.storage().share().join();
        quietTimer.set();
        if (now % parts.config().electionTimeoutTicks() == 0) {
            compaction.look();
        }
        isBacklogFull = applyLags && parts.host().writer().isOverLimit()
                && applier.index() + 1 < parts.storage().firstIndexInMemory();
        fullDisks.backlogFull(isBacklogFull);
    }

    /**
     * Whether the log needs no ticks. Entries that it keeps for a member that is away need none: that member wakes the group when it
     * returns, and the log writer does when it needs their room.
     */
    public boolean isIdle() {
        return openCount == 0 && !isBacklogFull;
    }

    private void trim() {
        parts.storage().trim();
        applier.trim();
        durable = new ArrayDeque<>(durable);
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
        }
        openCount++;
        HardState before = parts.storage().initialState().hardState();
        if (openCount == 1 && !WalWriter.needsForce(append, before)) {
            parts.host().writer().submitCommit(this, append.hardState());
            finish(append);
        } else {
            parts.host().writer().submit(this, append);
        }
    }

    private static boolean isAnswer(StorageAppend append) {
        return append.hardState().isEmpty() && append.entries().isEmpty()
                && append.snapshot().isEmpty();
    }

    @Override
    public long group() {
        return parts.config().group();
    }

    @Override
    public void buffered(StorageAppend append) {
        parts.timeline().written(append.entries());
    }

    @Override
    public void written(List<StorageAppend> appends) {
        for (int i = 0; i < appends.size(); i++) {
            parts.timeline().forced(appends.get(i).entries());
        }
        parts.nodeLoop().execute(() -> {
            durable.addAll(appends);
            tellDurable();
        });
    }

    @Override
    public void diskFull(boolean full) {
        parts.nodeLoop().execute(() -> fullDisks.logFull(full));
    }

    @Override
    public void holdsLog(long index) {
        parts.nodeLoop().execute(() -> compaction.force(index));
    }

    @Override
    public void failed(Exception failure) {
        parts.failed().accept(failure);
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
        ReceivedSnapshot file = parts.snapshots().take(append.snapshot().id());
        if (file == null) {
            throw new IllegalStateException(
                    "no file for the snapshot " + append.snapshot().id());
        }
        restoring = true;
        applier.restore(file, () -> parts.nodeLoop().execute(() -> {
            restoring = false;
            parts.standing().confState(append.snapshot().index(), append.snapshot().confState());
            parts.peers().changed(append.snapshot().confState(),
                    MemberAddresses.decode(append.snapshot().data()), parts.standing());
            parts.snapshots().restored();
            parts.snapshots().countFrom(append.snapshot().index());
            finish(append);
            tellDurable();
        }));
    }

    private void finish(StorageAppend append) {
        openCount--;
        if (!append.snapshot().isEmpty()) {
            try {
                parts.storage().applySnapshot(append.snapshot());
            } catch (SnapshotOutOfDateException e) {
                throw new IllegalStateException("the core accepted an old snapshot", e);
            }
            durableStateIndex = append.snapshot().index();
            moveFirstIndex();
        }
        if (!append.hardState().isEmpty()) {
            parts.storage().setHardState(append.hardState());
        }
        parts.storage().append(append.entries());
        for (int i = 0; i < append.responses().size(); i++) {
            Message response = append.responses().get(i);
            if (response.to() == parts.memberId()) {
                node.step(new LocalEvent.Released(response));
            } else {
                responses.accept(response);
            }
        }
        append.done().ifPresent(node::step);
    }

    private void moveFirstIndex() {
        firstIndex = parts.storage().firstIndex();
        parts.snapshots().firstIndex(firstIndex);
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
    public ConfState confState() {
        return parts.standing().confState();
    }

    @Override
    public void onNodeLoop(Runnable task) {
        parts.nodeLoop().execute(task);
    }

    @Override
    public void durable(AppliedState at, Runnable cut) {
        CompletableFuture<?> unusedEnd = node.fullStatus()
                .thenAccept(core -> parts.nodeLoop().execute(() -> {
                    durableStateIndex = Math.max(durableStateIndex, at.index());
                    compaction.durable(at, core.progress());
                    cut.run();
                    parts.standing().tell(one -> one.snapshotTaken(at));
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
        parts.storage().compact(mark.index());
        parts.host().writer().mark(this, mark);
        moveFirstIndex();
        LOGGER.log(Level.DEBUG, "log cut group={0,number,#} first={1}", group(), firstIndex);
    }

    @Override
    public void notWritten(Exception failure) {
        parts.standing().tell(one -> one.snapshotFailed(failure));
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
