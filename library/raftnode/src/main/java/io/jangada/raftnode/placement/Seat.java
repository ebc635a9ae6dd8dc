// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.placement;

import io.jangada.raft.RawNode;
import io.jangada.raft.Status;
import io.jangada.raft.tracker.Progress;
import io.jangada.raftnode.TransferResult;
import io.jangada.raftnode.group.GroupParts;
import io.jangada.raftnode.membership.Standing;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/**
 * This member's place in one group, as {@link Placement} sees it. Only a transfer wakes the group. Belongs to the node loop, unless a
 * method says otherwise.
 */
public final class Seat {
    /**
     * How long a former leader declines the group, unless it gave the group away by an offer. It had a reason to stop leading: a bad link,
     * a full disk, its coming removal, or a call of the application.
     */
    private static final long REST_NANOS = Duration.ofSeconds(30).toNanos();

    private final GroupParts parts;
    private final RawNode core;
    private final BooleanSupplier votes;
    private final LongFunction<CompletableFuture<TransferResult>> transfer;
    private Map<Long, Integer> priorities = Map.of();
    private Runnable changed = () -> {};
    private boolean isGivingAway;
    private boolean hasDisagreed;
    private long restEndNanos;

    /**
     * For the thread that starts the group.
     *
     * @param core is only read
     * @param votes whether this member may vote
     * @param transfer transfers the leadership to a member
     */
    public Seat(GroupParts parts, RawNode core, BooleanSupplier votes,
            LongFunction<CompletableFuture<TransferResult>> transfer) {
        this.parts = parts;
        this.core = core;
        this.votes = votes;
        this.transfer = transfer;
        restEndNanos = parts.host().loops().clock().nanos();
    }

    /** Replaces the members' priorities with an immutable map. Any thread. */
    public void priorities(Map<Long, Integer> byMember) {
        parts.host().nodeLoop().execute(() -> {
            if (!byMember.equals(priorities)) {
                priorities = byMember;
                hasDisagreed = false;
                changed.run();
            }
        });
    }

    /** Runs {@code listener} after each change of the leader, the members or the priorities, and after the stop. */
    void onChange(Runnable listener) {
        changed = listener;
        standing().onChange(listener);
    }

    long group() {
        return parts.config().group();
    }

    Standing standing() {
        return parts.standing();
    }

    int priority(long member) {
        return priorities.getOrDefault(member, 0);
    }

    /** Records that the leader has other priorities. Returns true only once for this member's current priorities. */
    boolean isFirstDisagreement() {
        boolean isFirst = !hasDisagreed;
        hasDisagreed = true;
        return isFirst;
    }

    boolean leads() {
        return !standing().isStopped() && standing().leader() == parts.memberId();
    }

    long commit() {
        return core.basicStatus().hardState().commit();
    }

    void stoppedLeading(long nowNanos) {
        if (!isGivingAway) {
            restEndNanos = nowNanos + REST_NANOS;
        }
    }

    /** Whether this member could take over from {@code leader} and serve at once. */
    boolean canSucceed(long leader, long nowNanos) {
        Standing standing = standing();
        return standing.leader() == leader && nowNanos - restEndNanos >= 0 && votes.getAsBoolean()
                && standing.confState().voters().contains(parts.memberId())
                && !standing.isOwnDiskFull() && !standing.lags()
                && standing.isMajority(voter -> voter == parts.memberId()
                        || parts.host().network().isConnected(voter));
    }

    /** Whether this member leads without a transfer in progress, and {@code peer} has stored the log up to {@code index}. */
    boolean canGiveTo(long peer, long index) {
        Status status = core.status();
        Progress progress = status.progress().get(peer);
        return status.basic().transferTarget() == 0 && progress != null
                && progress.match() >= index;
    }

    CompletableFuture<TransferResult> giveTo(long peer) {
        isGivingAway = true;
        return transfer.apply(peer).whenCompleteAsync((result, failure) -> isGivingAway = false,
                parts.host().nodeLoop());
    }
}
