// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.Inbox;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives the leadership to the {@link NextLeader}. A hand-over ends when another member leads, as soon as none could, or after two election
 * timeouts. So members that stop together do not wait for each other. Belongs to the node loop.
 */
public final class HandOver {
    /** A round trip around the world takes less. */
    public static final Duration ROUND_TRIP_MAX = Duration.ofMillis(400);

    private static final Logger LOGGER = System.getLogger(HandOver.class.getName());
    private static final long FORWARDING_NANOS = Duration.ofSeconds(2).toNanos();

    private final Group group;
    private final Inbox inbox;
    private final NextLeader next;
    /** The node loop writes it; any thread reads it. */
    private volatile @Nullable CompletableFuture<Void> open;
    private long target;
    private long deadlineTick;
    /** When the last forwarded proposal arrived. The network's threads write it; any thread reads it. */
    private volatile long arrivalNanos;

    HandOver(Group group, Inbox inbox, NextLeader next) {
        this.group = group;
        this.inbox = inbox;
        this.next = next;
        arrivalNanos = group.nanos() - FORWARDING_NANOS;
    }

    /** Records that a follower has forwarded a proposal to this member. Any thread. */
    public void proposalArrived() {
        arrivalNanos = group.nanos();
    }

    /**
     * Whether proposals are likely to come from followers that have not heard of the next leader. A member that still leads expects them only
     * during a hand-over, and while they keep arriving: silent followers would elect no successor. Any thread.
     */
    public boolean expectsProposals() {
        long quietNanos = group.nanos() - arrivalNanos;
        return !group.isStopped() && (group.leads()
                ? open != null && quietNanos < ROUND_TRIP_MAX.toNanos()
                : quietNanos < FORWARDING_NANOS);
    }

    /** {@link #begin}, for any thread. */
    public CompletableFuture<Boolean> request() {
        return request(inbox::post);
    }

    /** {@link #begin}, for the host's work on the node loop. The group may be asleep or stopped. */
    public CompletableFuture<Boolean> requestNow() {
        return request(inbox::handle);
    }

    private CompletableFuture<Boolean> request(Consumer<GroupEvent> way) {
        CompletableFuture<Boolean> result = new GuardedFuture<>();
        way.accept(new GroupEvent.Call(() -> {
            var _ = begin().thenAccept(result::complete);
        }, () -> result.complete(true)));
        return result;
    }

    /** Begins a hand-over, unless one is in progress. At its end, the result is false if this member leads and no other member could. */
    public CompletableFuture<Boolean> begin() {
        if (open == null && !group.isStopped() && group.leads() && next.hasCandidate()) {
            open(next.choose());
        }
        CompletableFuture<Void> end = open == null ? CompletableFuture.completedFuture(null) : open;
        return end.thenApply(_ -> !group.leads() || next.hasCandidate());
    }

    /** Begins a hand-over for a leader whose state machine lags. */
    public void giveWayToQuicker() {
        long quicker = open == null ? next.chooseQuicker() : 0;
        if (quicker != 0) {
            LOGGER.log(group.level(Level.WARNING, "the leader hands over"),
                    "the leader hands over, because its state machine lags group="
                            + group.id() + " to=" + Long.toHexString(quicker));
            open(quicker);
        }
    }

    private void open(long to) {
        open = new CompletableFuture<>();
        deadlineTick = group.now() + 2L * group.config().electionTimeoutTicks();
        transferTo(to);
    }

    private void transferTo(long to) {
        target = to;
        if (to != 0) { // The next leader or the deadline shows the result.
            group.node().transferLeader(to, _ -> {});
        }
    }

    void advance() {
        if (open == null) {
            return;
        }
        boolean isPossible = group.leads()
                ? next.hasCandidate()
                : group.status().leader() == 0 && next.canLead(target);
        if (!isPossible || group.now() >= deadlineTick) {
            stop();
        } else if (!next.canLead(target)) {
            transferTo(next.choose());
        }
    }

    Group group() {
        return group;
    }

    boolean isIdle() {
        return open == null;
    }

    void stop() {
        CompletableFuture<Void> ended = open;
        open = null;
        if (ended != null) {
            ended.complete(null);
        }
    }
}
