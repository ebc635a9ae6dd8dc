// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.export;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.InvariantViolation;
import io.jangada.raft.storage.CompactedException;
import io.jangada.raft.storage.UnavailableException;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.GroupExport;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.apply.EntryApplier;
import io.jangada.raftnode.log.LogTail;
import io.jangada.raftnode.loops.ApplyLoop;
import io.jangada.raftnode.reads.Reads;
import io.jangada.raftnode.storage.GroupStorage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Exports a group that runs. Thread-safe: immutable. */
public record RunningExport(ExportTarget target, Supplier<RaftStatus> current, GroupStorage storage,
        ApplyLoop applyLoop, EntryApplier<?> applier, Reads reads, boolean hasLoss) {

    /**
     * Reads the log on the node loop. Then the apply loop takes the state, and a background thread writes both. The log comes first, because
     * the group may compact it behind any state that was taken earlier.
     */
    public void begin(CompletableFuture<GroupExport> done) {
        RaftStatus status = current.get();
        // The log is ahead of the state while the state machine restores a snapshot. The export
        // also waits until the state has the entries that have left memory.
        long applied = Math.max(status.applied(), storage.firstIndexInMemory() - 1);
        List<Entry> entries = entriesFrom(applied);
        CompletableFuture<StateSnapshot> taken = new CompletableFuture<>();
        CompletableFuture<?> _ = taken.thenApply(state -> writeRunning(state, entries))
                .thenAccept(tail -> done.complete(target.summary(tail, status.commit())))
                .exceptionally(failure -> {
                    done.completeExceptionally(failure);
                    return null;
                });
        takeState(applied, taken);
    }

    /* A removed member refuses reads. But it may have the last copy, if a rival group has reported its removal. And a read would
     * time out behind a long save. A member with a loss refuses reads too. */
    private void takeState(long applied, CompletableFuture<StateSnapshot> taken) {
        if (current.get().applied() >= applied
                && (target.group().status().isRemoved() || hasLoss || applyLoop.savesAside())) {
            applier.takeState(taken::complete, taken::completeExceptionally);
            return;
        }
        CompletableFuture<?> _ = reads.read(Consistency.atLeast(applied))
                .thenAccept(permit -> {
                    switch (permit) {
                        case ReadResult.Ready _ ->
                            applier.takeState(taken::complete, taken::completeExceptionally);
                        case ReadResult.Refused refused ->
                            taken.completeExceptionally(target.refusal(refused.reason()));
                    }
                });
    }

    /*
     * The first entry stands for the last applied one. The state machine may not have seen that one, since it gets no empty entries. But
     * its term counts when survivors are compared.
     */
    private List<Entry> entriesFrom(long applied) {
        List<Entry> entries = new ArrayList<>();
        if (applied <= storage.lastIndex()) {
            try {
                entries.add(empty(new EntryId(storage.term(applied), applied)));
            } catch (CompactedException | UnavailableException _) {
                throw new InvariantViolation(
                        "the Raft log is missing the entry at index " + applied);
            }
        }
        entries.addAll(LogTail.entriesAfter(storage, applied));
        return entries;
    }

    private static Entry empty(EntryId id) {
        return new Entry(id.term(), id.index(), EntryType.NORMAL, Bytes.EMPTY);
    }

    private LogTail writeRunning(StateSnapshot state, List<Entry> entries) {
        try (state) {
            if (state.at().index() == 0) {
                throw target.refusal(
                        "the member has no state yet; export on a member that has the group's data");
            }
            return target.write(LogTail.after(state.at(), entries), state,
                    target.group()::isStopped);
        } catch (IOException failed) {
            throw new CompletionException(failed);
        }
    }
}
