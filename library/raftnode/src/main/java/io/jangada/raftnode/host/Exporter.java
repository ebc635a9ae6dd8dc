// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.InvariantViolation;
import io.jangada.raft.storage.CompactedException;
import io.jangada.raft.storage.UnavailableException;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.GroupExport;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.StateWriter;
import io.jangada.raftnode.log.LogTail;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.sessions.GuardedMachine;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.wal.SnapshotFile;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;

/** Makes one export of a group that runs, or that a failure has stopped. Thread-safe: immutable. */
record Exporter(RunningNode<?> node, Path file) {
    private static final long PAGE_BYTES = 4 << 20;

    /** See {@code RaftNode.export}. */
    CompletableFuture<GroupExport> export() {
        if (node.group.isStopped()) {
            return node.ended.thenCompose(ignored -> node.group.status().failure().isPresent()
                    ? node.host.failedGroups.atRest(node, this::writeFailed)
                    : CompletableFuture.failedFuture(refusal("the group has stopped")));
        }
        CompletableFuture<GroupExport> done = node.call(end -> new GroupEvent.Export(file, end));
        CompletableFuture<?> unusedStop = node.ended
                .thenRun(() -> done.completeExceptionally(refusal("the group has stopped")));
        return done;
    }

    /**
     * Reads the log on the node loop. Then the apply loop takes the state, and a background thread writes both. The log comes first, because
     * the group may compact it behind any state that was taken earlier.
     */
    void begin(CompletableFuture<GroupExport> done) {
        RaftStatus status = node.status();
        // The log is ahead of the state while the state machine restores a snapshot. The export
        // also waits until the state has the entries that have left memory.
        long applied = Math.max(status.applied(), node.storage.firstIndexInMemory() - 1);
        List<Entry> entries = entriesFrom(applied);
        CompletableFuture<StateSnapshot> taken = new CompletableFuture<>();
        CompletableFuture<?> unusedEnd = taken.thenApply(state -> writeRunning(state, entries))
                .thenAccept(tail -> done.complete(tail.summary(status.commit())))
                .exceptionally(failure -> {
                    done.completeExceptionally(failure);
                    return null;
                });
        takeState(applied, taken);
    }

    /* A removed member refuses reads. But it may have the last copy, if a rival group has reported its removal. And a read would
     * time out behind a long save. */
    private void takeState(long applied, CompletableFuture<StateSnapshot> taken) {
        if (node.status().applied() >= applied
                && (node.group.status().isRemoved() || node.applyLoop.savesAside())) {
            node.applier.takeState(taken::complete, taken::completeExceptionally);
            return;
        }
        CompletableFuture<?> unusedEnd = node.reads().read(Consistency.atLeast(applied))
                .thenAccept(permit -> {
                    switch (permit) {
                        case ReadResult.Ready ignored ->
                            node.applier.takeState(taken::complete, taken::completeExceptionally);
                        case ReadResult.Refused refused ->
                            taken.completeExceptionally(refusal(refused.reason()));
                    }
                });
    }

    /*
     * The first entry stands for the last applied one. The state machine may not have seen that one, since it gets no empty entries. But
     * its term counts when survivors are compared.
     */
    private List<Entry> entriesFrom(long applied) {
        List<Entry> entries = new ArrayList<>();
        if (applied <= node.storage.lastIndex()) {
            try {
                entries.add(empty(new EntryId(node.storage.term(applied), applied)));
            } catch (CompactedException | UnavailableException impossible) {
                throw new InvariantViolation(
                        "the Raft log is missing the entry at index " + applied);
            }
        }
        entries.addAll(LogTail.entriesAfter(node.storage, applied));
        return entries;
    }

    private static Entry empty(EntryId id) {
        return new Entry(id.term(), id.index(), EntryType.NORMAL, Bytes.EMPTY);
    }

    private LogTail writeRunning(StateSnapshot state, List<Entry> entries) {
        try (state) {
            if (state.at().index() == 0) {
                throw refusal(
                        "the member has no state yet; export on a member that has the group's data");
            }
            return write(LogTail.after(state.at(), entries), state, node.group::isStopped);
        } catch (IOException failed) {
            throw new CompletionException(failed);
        }
    }

    /* A state in memory may have half of a command, so the last snapshot file takes its place. The caller holds the group's lock. */
    private GroupExport writeFailed() throws IOException {
        StoredGroup stored = node.host.writer.stored(node.group().id());
        StateMachine<?> machine = new GuardedMachine<>(node.machine);
        SnapshotMark mark = stored.mark();
        if (machine.isPersistent() && machine.recover().index() >= Math.max(1, mark.index())) {
            try (StateSnapshot state = machine.snapshot()) {
                return writeStored(stored, state.at(), state);
            }
        }
        SnapshotFile newest = node.host.snapshots.store().newest(stored.group()).orElse(null);
        if (newest != null && newest.id().index() >= mark.index()) {
            try (InputStream in = newest.open()) {
                return writeStored(stored, new AppliedState(newest.id(), newest.confState()),
                        in::transferTo);
            }
        }
        if (machine.isPersistent() || !Generations.isEmptyStart(mark.id())) {
            throw refusal(
                    "the member has no stored state; export on a member that has the group's data");
        }
        return writeStored(stored, new AppliedState(mark.id(), mark.confState()), ignored -> {});
    }

    private GroupExport writeStored(StoredGroup stored, AppliedState base, StateWriter state)
            throws IOException {
        List<Entry> entries = new ArrayList<>();
        long first = Math.max(base.index(), stored.mark().index() + 1);
        while (first + entries.size() <= stored.lastIndex()) {
            entries.addAll(stored.read(first + entries.size(), PAGE_BYTES));
        }
        // Entries of an earlier term belong to a log that a snapshot has replaced.
        boolean isReplaced = !entries.isEmpty() && entries.get(0).term() < base.last().term();
        return write(LogTail.after(base, isReplaced ? List.of() : entries), state,
                node.host.failedGroups.data().closing()).summary(node.status().commit());
    }

    private LogTail write(LogTail logged, StateWriter state, BooleanSupplier isCancelled)
            throws IOException {
        HostSettings settings = node.host.settings;
        LogTail tail = logged.skipping(node.group.config(), node.group.skipped()::standIn);
        new ExportFile(settings.disk(), file).write(
                new ExportFile.Head(settings.clusterId(), node.group.id(), tail), state,
                isCancelled);
        return tail;
    }

    private IllegalStateException refusal(Object why) {
        return new IllegalStateException("member " + Long.toHexString(node.group.memberId())
                + " cannot export group " + node.group.id() + ": " + why);
    }
}
