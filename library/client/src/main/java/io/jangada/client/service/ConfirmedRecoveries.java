// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import static io.jangada.client.service.Administration.failed;

import io.jangada.client.internal.Failure;
import io.jangada.client.internal.Outcome;
import io.jangada.client.internal.PlanId;
import io.jangada.client.internal.PlanSummary;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.RecoveryPlan;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the recoveries that operators confirm. The majority may have returned while the operator read the plan. So this host plans
 * again, and stops the group only if the plan is the same. Thread-safe: one recovery at a time for each group.
 */
final class ConfirmedRecoveries {
    private final RaftHost host;
    private final AdminAccess.@Nullable Restart restart;
    private final Executor blocking;
    private final Set<Long> busyGroups = ConcurrentHashMap.newKeySet();

    ConfirmedRecoveries(RaftHost host, @Nullable AdminAccess access, Executor blocking) {
        this.host = host;
        this.blocking = blocking;
        restart = access == null ? null : access.restart().orElse(null);
    }

    /** The result is a flag: whether the group serves. The future fails if the member refuses to plan. Never blocks. */
    CompletableFuture<Outcome> confirm(long group, PlanId confirmed) {
        if (confirmed.member() != host.memberId()) {
            return failed(Failure.INVALID,
                    "the recovery plan " + confirmed
                            + " was made for a different member: check the plan ID and"
                            + " the address of the host");
        }
        if (!busyGroups.add(group)) {
            return failed(Failure.REFUSED,
                    "the host is still busy with a recovery of group " + group + ": retry later");
        }
        return CompletableFuture.completedFuture(confirmed)
                .thenComposeAsync(plan -> nextStep(group, plan), blocking)
                .whenComplete((_, _) -> busyGroups.remove(group));
    }

    /* The generation tells how far an earlier call has come, even after a restart. */
    private CompletableFuture<Outcome> nextStep(long group, PlanId confirmed) {
        RaftNode<?> node = host.node(group).orElse(null);
        if (node == null) {
            return host.groups().stream().anyMatch(
                    one -> one.group() == group && one.generation() == confirmed.generation())
                            ? start(group)
                            : failed(Failure.NOT_HERE, "the host has not started group " + group);
        }
        if (node.details().generation() == confirmed.generation()) {
            return awaitService(node);
        }
        return node.planRecovery()
                .thenCompose(plan -> PlanSummary.of(host, plan).id().equals(confirmed)
                        ? node.stop().thenComposeAsync(_ -> recover(plan), blocking)
                        : failed(Failure.INVALID, "the recovery plan " + confirmed
                                + " is outdated, mistyped or for a different group, so nothing was changed: create a new plan"));
    }

    private CompletableFuture<Outcome> recover(RecoveryPlan plan) {
        try {
            host.recover(plan);
        } catch (IllegalArgumentException outdated) {
            return failed(Failure.INVALID,
                    "the group was stopped, but not recovered: " + outdated.getMessage());
        } catch (IOException | RuntimeException broken) {
            return failed(Failure.RESULT_LOST,
                    "the group was stopped, and its recovery failed: " + broken
                            + ". Start the group on that host, and create a new recovery plan if the group still"
                            + " does not serve requests");
        }
        return start(plan.group());
    }

    private CompletableFuture<Outcome> start(long group) {
        try {
            if (restart != null) {
                restart.start(group);
            }
        } catch (IOException | RuntimeException | LinkageError | AssertionError thrown) {
            return failed(Failure.RESULT_LOST,
                    "group " + group + " is recovered, but failed to start: " + thrown
                            + ". Fix the cause, and confirm the same plan again");
        }
        return host.node(group).map(ConfirmedRecoveries::awaitService)
                .orElseGet(() -> CompletableFuture.completedFuture(done(false)));
    }

    private static CompletableFuture<Outcome> awaitService(RaftNode<?> node) {
        return node.readIndex().thenApply(read -> read instanceof ReadResult.Ready
                ? done(true)
                : new Outcome.Failed(Failure.RESULT_LOST,
                        "the group was recovered, but does not serve requests"
                                + node.details().problems().stream()
                                        .map(one -> ": " + one.explanation()).findFirst()
                                        .orElse(" yet")));
    }

    private static Outcome done(boolean serves) {
        return Administration.done(new FieldWriter().flag(serves).toBytes());
    }
}
