// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import io.jangada.raft.Status;
import io.jangada.raft.node.Node;
import io.jangada.raft.tracker.Progress;
import io.jangada.raftnode.group.GroupParts;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

/**
 * Transfers leadership before the member stops, while its disk is full, and while its state machine
 * {@linkplain ApplyLag lags}. The target is the connected voter with most of the log (Raft thesis
 * 3.10), if possible one with room on its disk. A transfer before a stop ends when another member
 * leads, or as soon as no other member could. So members that stop together do not wait for each
 * other. Belongs to the node loop, except {@link #over}.
 */
public final class HandOver {
    private static final Logger LOGGER = System.getLogger(HandOver.class.getName());

    private final GroupParts parts;
    private final Node node;
    private final LongPredicate isFull;
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private boolean begun;
    private long target;

    /** @param isFull whether a peer has reported that its disk is full */
    public HandOver(GroupParts parts, Node node, LongPredicate isFull) {
        this.parts = parts;
        this.node = node;
        this.isFull = isFull;
    }

    /** Completes when the transfer has ended, on the node loop. Any thread. */
    public CompletableFuture<Void> over() {
        return over;
    }

    public void begin() {
        begun = true;
        look();
    }

    /** Whether no transfer before a stop needs ticks. */
    public boolean isIdle() {
        return !begun || over.isDone();
    }

    /** Continues the transfer. Called at each tick, and when the leader has changed. */
    public void look() {
        if (isIdle()) {
            return;
        }
        long leader = parts.standing().leader();
        boolean targetIsThere = target != 0 && isConnected(target);
        if (leader == parts.memberId()) {
            if (!targetIsThere) {
                choose();
            }
        } else if (leader != 0 || !targetIsThere) {
            end();
        }
    }

    public void end() {
        over.complete(null);
    }

    /** Starts a transfer to a member with room on its disk, unless a transfer is in progress. */
    public void toOneWithRoom() {
        if (node.status().transferTarget() != 0) {
            return;
        }
        CompletableFuture<?> unusedEnd = node.fullStatus().thenAccept(core -> {
            long next = best(core, peer -> true);
            if (next != 0 && !isFull.test(next)) {
                // If the transfer fails, the next tick tries again.
                node.transferLeader(next, ignored -> {});
            }
        });
    }

    /**
     * Starts a transfer to a member that keeps up, if such members are a majority and no transfer is in progress. Without a majority, the
     * others would fall ever further behind a quicker leader.
     *
     * @param started runs if the transfer starts
     */
    void toOneThatKeepsUp(LongPredicate keepsUp, Runnable started) {
        CompletableFuture<?> unusedEnd = node.fullStatus().thenAccept(core -> {
            LongPredicate isQuick = peer -> keepsUp.test(peer) && !isFull.test(peer)
                    && isActiveCandidate(core, peer);
            if (core.basic().transferTarget() == 0
                    && parts.standing().isMajority(isQuick)) {
                long next = best(core, isQuick);
                LOGGER.log(parts.standing().level(Level.WARNING, "the leader hands over"),
                        "the leader hands over, because its state machine lags"
                                + " group=" + parts.config().group() + " to="
                                + Long.toHexString(next));
                node.transferLeader(next, ignored -> {});
                started.run();
            }
        });
    }

    /*
     * If no voter is active, this waits: after each election timeout, the core counts the active
     * members from zero, and connected ones soon count again.
     */
    private void choose() {
        CompletableFuture<?> unusedEnd = node.fullStatus().whenComplete((core, failure) -> {
            target = failure == null ? best(core, peer -> true) : 0;
            if (target != 0) {
                node.transferLeader(target, ignored -> {}); // The next look shows the result.
            } else if (failure != null || core.progress().keySet().stream()
                    .noneMatch(peer -> isCandidate(core, peer))) {
                end();
            }
        });
    }

    private long best(Status core, LongPredicate among) {
        return core.progress().entrySet().stream()
                .filter(peer -> isActiveCandidate(core, peer.getKey()) && among.test(peer.getKey()))
                .max(Comparator
                        .comparing((Map.Entry<Long, Progress> peer) -> !isFull.test(peer.getKey()))
                        .thenComparingLong(peer -> peer.getValue().match())
                        .thenComparing(Map.Entry::getKey,
                                FirstElection.precedence(parts.config().group()).reversed()))
                .map(Map.Entry::getKey).orElse(0L);
    }

    private boolean isActiveCandidate(Status core, long peer) {
        Progress progress = core.progress().get(peer);
        return progress != null && progress.isRecentActive() && isCandidate(core, peer);
    }

    private boolean isCandidate(Status core, long peer) {
        return core.config().isVoter(peer) && peer != parts.memberId() && isConnected(peer);
    }

    private boolean isConnected(long peer) {
        return parts.host().network().isConnected(peer);
    }
}
