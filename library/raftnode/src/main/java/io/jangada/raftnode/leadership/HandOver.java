// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import io.jangada.raft.node.Node;
import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.group.GroupLoop;
import io.jangada.raftnode.group.GroupPart;
import io.jangada.raftnode.loops.GuardedFuture;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Gives the leadership to the {@link NextLeader}. A hand-over ends when another member leads, as soon as none could, or after two election
 * timeouts. So members that stop together do not wait for each other. Belongs to the node loop, except {@link #request}.
 */
public final class HandOver implements GroupPart {
    private static final Logger LOGGER = System.getLogger(HandOver.class.getName());

    private final Group group;
    private final GroupLoop loop;
    private final Node node;
    private final NextLeader next;
    private @Nullable CompletableFuture<Void> open;
    private long target;
    private long deadlineTick;

    public HandOver(Group group, GroupLoop loop, Node node, NextLeader next) {
        this.group = group;
        this.loop = loop;
        this.node = node;
        this.next = next;
    }

    /** Begins a hand-over, unless one is in progress, and returns its end. If there is nothing to do, the group sleeps on. */
    public CompletableFuture<Void> begin() {
        if (open == null && !loop.isStopped() && group.leads() && next.hasCandidate()) {
            begin(next.choose());
        }
        return open == null ? CompletableFuture.completedFuture(null) : open.copy();
    }

    /** Like {@link #begin()}, for any thread. The result is false if this member still leads, and no other member could. */
    public CompletableFuture<Boolean> request() {
        CompletableFuture<Boolean> result = new GuardedFuture<>();
        loop.executeAlways(() -> {
            CompletableFuture<?> unusedEnd = begin()
                    .thenRun(() -> result.complete(!group.leads() || next.hasCandidate()));
        });
        if (loop.isStopped()) { // The node loop may have closed.
            result.complete(true);
        }
        return result;
    }

    /** Like {@link #begin()}, for a leader whose disk is full, or whose state machine hangs or {@code lags}. */
    public void giveUp(boolean lags) {
        if (!lags) {
            CompletableFuture<?> unusedEnd = begin();
            return;
        }
        long quicker = open == null ? next.chooseQuicker() : 0;
        if (quicker != 0) {
            LOGGER.log(group.level(Level.WARNING, "the leader hands over"),
                    "the leader hands over, because its state machine lags group="
                            + group.id() + " to=" + Long.toHexString(quicker));
            begin(quicker);
        }
    }

    private void begin(long to) {
        open = new CompletableFuture<>();
        deadlineTick = loop.now() + 2L * group.config().electionTimeoutTicks();
        loop.wake();
        transferTo(to);
    }

    private void transferTo(long to) {
        target = to;
        if (to != 0) {
            node.transferLeader(to, ignored -> {}); // The next leader or the deadline shows the result.
        }
    }

    private void advance() {
        if (open == null) {
            return;
        }
        boolean isPossible = group.leads()
                ? next.hasCandidate()
                : group.status().leader() == 0 && next.canLead(target);
        if (!isPossible || loop.now() >= deadlineTick) {
            stop();
        } else if (!next.canLead(target)) {
            transferTo(next.choose());
        }
    }

    @Override
    public void tick(long nowTick) {
        advance();
    }

    @Override
    public void leaderChanged(long leader) {
        advance();
    }

    @Override
    public boolean isIdle() {
        return open == null;
    }

    @Override
    public void stop() {
        CompletableFuture<Void> ended = open;
        open = null;
        if (ended != null) {
            ended.complete(null);
        }
    }
}
