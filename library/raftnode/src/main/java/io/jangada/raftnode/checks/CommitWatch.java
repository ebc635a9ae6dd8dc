// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.checks;

import io.jangada.raftnode.repair.PromiseLedger;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.status.internal.MemberProblem;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Notices that a follower stays behind the commit index that its leader reports. A leader that ignores the follower's responses still sends
 * heartbeats, so nothing else looks wrong. Belongs to the node loop, except {@link #problem}.
 */
public final class CommitWatch implements GroupPart {
    private static final Logger LOGGER = System.getLogger(CommitWatch.class.getName());
    private static final Duration STALL_MAX = Duration.ofSeconds(10);

    private final Group group;
    private final PromiseLedger ledger;
    private final BooleanSupplier isExplained;
    /** The commit index at which this member is behind, or -1. */
    private long behindAt = -1;
    private long behindSinceNanos;
    /** Written by the node loop, read by any thread. */
    private volatile @Nullable MemberProblem problem;

    /** @param isExplained whether the member receives a snapshot, or has a problem of its own that keeps it behind */
    public CommitWatch(Group group, PromiseLedger ledger, BooleanSupplier isExplained) {
        this.group = group;
        this.ledger = ledger;
        this.isExplained = isExplained;
    }

    @Override
    public void tick(long nowTick) {
        long leader = group.status().leader();
        long commit = group.core().basicStatus().hardState().commit();
        if (leader == 0 || group.leads()
                || ledger.lastReport(leader, group.id()).durable().index() <= commit) {
            reset();
        } else if (commit != behindAt) {
            reset();
            behindAt = commit;
            behindSinceNanos = group.nanos();
        } else if (group.nanos() - behindSinceNanos >= STALL_MAX.toNanos()) {
            if (isExplained.getAsBoolean()) {
                reset();
            } else if (problem == null) {
                report(leader, commit);
            }
        }
    }

    private void reset() {
        behindAt = -1;
        problem = null;
    }

    private void report(long leader, long commit) {
        String explanation = ("the member hears its leader %x, but has been stuck at commit index %s for more than %s s."
                + " The leader ignores this member or cannot hear it, or is still writing a snapshot for it."
                + " Check the leader's log, and its metric of filtered messages")
                .formatted(leader, commit, STALL_MAX.toSeconds());
        problem = new MemberProblem.NoProgress(leader, commit, explanation);
        LOGGER.log(group.level(Level.WARNING, "the member makes no progress"),
                explanation + " group=" + group.id());
    }

    @Override
    public void leaderChanged(long leader) {
        reset();
    }

    /** A sleeping group would keep its problem. */
    @Override
    public boolean isIdle() {
        return problem == null;
    }

    /** Any thread. */
    public Optional<MemberProblem> problem() {
        return Optional.ofNullable(problem);
    }
}
