// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.GroupExport;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.apply.EntryApplier;
import io.jangada.raftnode.disaster.OwnSurvivor;
import io.jangada.raftnode.disaster.RecoveryPlanner;
import io.jangada.raftnode.export.ExportTarget;
import io.jangada.raftnode.export.FailedExport;
import io.jangada.raftnode.export.RunningExport;
import io.jangada.raftnode.loops.ApplyLoop;
import io.jangada.raftnode.loops.GuardedFuture;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * Exports a group, and plans its recovery from a lost majority. Both also work after a failure has stopped the group. Thread-safe.
 *
 * @param leftOut see {@link LoadedGroup}
 */
public record GroupRecovery(RunningNode<?> node, StateMachine<?> machine, ApplyLoop applyLoop,
        EntryApplier<?> applier, EntryId leftOut) {

    /** See {@code RaftNode.export}. */
    public CompletableFuture<GroupExport> export(Path file) {
        HostSettings settings = node.host().settings();
        var target = new ExportTarget(node.group(), settings.clusterId(), settings.disk(),
                requireNonNull(file, "file"));
        if (node.group().isStopped()) {
            return node.ended().thenCompose(_ -> exportStopped(target));
        }
        CompletableFuture<GroupExport> done = new GuardedFuture<>();
        node.inbox().post(() -> new RunningExport(target, node::status, node.reported().storage(),
                applyLoop, applier, node.reads(), node.reported().votingRight().hasLoss())
                .begin(done));
        CompletableFuture<?> _ = node.ended()
                .thenRun(() -> done.completeExceptionally(target.refusal("the group has stopped")));
        return done;
    }

    private CompletableFuture<GroupExport> exportStopped(ExportTarget target) {
        LifeCycle lifeCycle = node.host().lifeCycle();
        return node.group().status().failure().isPresent()
                ? lifeCycle.atRest(node, () -> new FailedExport(target, lifeCycle.data(), machine,
                        node.status().commit()).write())
                : CompletableFuture.failedFuture(target.refusal("the group has stopped"));
    }

    /** See {@code RaftNode.planRecovery}. */
    public CompletableFuture<RecoveryPlanner.Plan> plan() {
        OpenHost host = node.host();
        return new RecoveryPlanner(survivor(), host.lifeCycle().data(), host.peers().known(),
                host.peers().questions(), host.loops().node(),
                change -> host.lifeCycle().atRest(node, change)).plan(node.ended(), host.closed());
    }

    OwnSurvivor survivor() {
        return new OwnSurvivor(node.group(), node::status, node.reported().storage(), node.reads(),
                node.snapshots(), node.reported().votingRight(), leftOut);
    }
}
