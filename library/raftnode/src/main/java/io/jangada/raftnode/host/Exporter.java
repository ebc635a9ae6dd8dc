// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.InvariantViolation;
import io.jangada.raft.storage.CompactedException;
import io.jangada.raft.storage.UnavailableException;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.GroupExport;
import io.jangada.raftnode.QueryResult;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.group.GroupLoop;
import io.jangada.raftnode.log.LogTail;
import io.jangada.raftnode.loops.ApplyLoop;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.storage.GroupStorage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Makes the exports of a group. The node loop reads the log, then the apply loop takes the state, then a background thread writes both.
 * The log comes first, because the group may compact it behind any state that was taken earlier. Thread-safe: immutable.
 */
record Exporter(long clusterId, Group group, GroupLoop loop, ApplyLoop applyLoop,
        GroupStorage storage, RunningNode<?> node, StateMachine<?> machine) {

    /**
     * See {@code RaftNode.export}.
     *
     * @param ended completes when the group has stopped, and its loops drop all tasks
     */
    CompletableFuture<GroupExport> export(ExportFile file, CompletableFuture<Void> ended) {
        CompletableFuture<GroupExport> done = new GuardedFuture<>();
        CompletableFuture<?> unusedStop = ended
                .thenRun(() -> done.completeExceptionally(refusal("the group has stopped")));
        loop.execute(() -> {
            RaftStatus status = node.status();
            // The log is ahead of the state while the state machine restores a snapshot. The export
            // also waits until the state has the entries that have left memory.
            long applied = Math.max(status.applied(), storage.firstIndexInMemory() - 1);
            List<Entry> entries = entriesFrom(applied);
            CompletableFuture<?> unusedEnd = takeState(applied)
                    .thenApplyAsync(state -> write(file, state, entries),
                            applyLoop::executeBeside)
                    .thenAccept(tail -> done.complete(tail.summary(status.commit())))
                    .exceptionally(failure -> {
                        done.completeExceptionally(failure);
                        return null;
                    });
        });
        return done;
    }

    /* A removed member refuses reads. But it may have the last copy, if a rival group has reported its removal. */
    private CompletableFuture<StateSnapshot> takeState(long applied) {
        return group.status().isRemoved() && node.status().applied() >= applied
                ? CompletableFuture.supplyAsync(machine::snapshot, applyLoop)
                : node.reads().read(Consistency.atLeast(applied), machine::snapshot)
                        .thenApply(this::state);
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
            } catch (CompactedException | UnavailableException impossible) {
                throw new InvariantViolation("the log has no term at index " + applied);
            }
        }
        entries.addAll(LogTail.entriesAfter(storage, applied));
        return entries;
    }

    private static Entry empty(EntryId id) {
        return new Entry(id.term(), id.index(), EntryType.NORMAL, Bytes.EMPTY);
    }

    private StateSnapshot state(QueryResult<StateSnapshot> taken) {
        return switch (taken) {
            case QueryResult.Answered<StateSnapshot> answered -> answered.value();
            case QueryResult.Refused<StateSnapshot> refused -> throw refusal(refused.reason());
        };
    }

    private LogTail write(ExportFile file, StateSnapshot state, List<Entry> entries) {
        try (state) {
            if (state.at().index() == 0) {
                throw refusal("the member has no state yet");
            }
            LogTail tail = LogTail.after(state.at(), entries).skipping(group.config(),
                    node.gossip().skipped()::standIn);
            file.write(new ExportFile.Head(clusterId, group.id(), tail), state,
                    () -> node.status().stopped());
            return tail;
        } catch (IOException failed) {
            throw new CompletionException(failed);
        }
    }

    private IllegalStateException refusal(Object why) {
        return new IllegalStateException("member " + Long.toHexString(group.memberId())
                + " cannot export group " + group.id() + ": " + why);
    }
}
