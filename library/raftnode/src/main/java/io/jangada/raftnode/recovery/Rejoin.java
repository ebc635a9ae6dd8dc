// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raft.LocalEvent;
import io.jangada.raft.Status;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeTransition;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.node.Node;
import io.jangada.raft.tracker.Progress;
import io.jangada.raftnode.MembershipResult;
import io.jangada.raftnode.group.GroupParts;
import io.jangada.raftnode.recovery.Report.Loss;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongPredicate;

/**
 * What a leader does for a member that has lost data: see {@link VotingRight}. The member reports its loss at least once a second. Each time, the
 * leader takes the next step: it
 *
 * <ol>
 * <li>forgets what it knew of the member's log, and looks anew what the member has;
 * <li>makes the member a learner, if the others are a quorum without it;
 * <li>makes it a voter again once it has caught up, or a learner, if it was one before. This change names the loss.
 * </ol>
 *
 * <p>So the next leader goes on where this one stops. Belongs to the node loop.
 */
public final class Rejoin {
    private static final Logger LOGGER = System.getLogger(Rejoin.class.getName());
    private static final long STUCK_NANOS = Duration.ofSeconds(10).toNanos();
    private static final Bytes PREFIX = Bytes.utf8("jangada-rejoin:");

    private final GroupParts parts;
    private final Node node;
    private final Function<ConfChange, CompletableFuture<MembershipResult>> changeMembership;
    /** The losses for which the core has begun anew, by member, in the present leadership. */
    private final Map<Long, Long> begun = new HashMap<>();
    private boolean changing;
    /** The members that have reported a loss since there was a leader. */
    private final Set<Long> withLoss = new TreeSet<>();
    /** Since when it has seemed that nobody can be elected; empty while it does not. */
    private OptionalLong stuckSinceNanos = OptionalLong.empty();
    private boolean hasWarned;
    /** Written by the node loop, read by any thread. */
    private volatile boolean isStuck;

    public Rejoin(GroupParts parts, Node node,
            Function<ConfChange, CompletableFuture<MembershipResult>> changeMembership) {
        this.parts = parts;
        this.node = node;
        this.changeMembership = changeMembership;
    }

    /** Another leads: the core forgets what it knew of the members' logs. */
    public void leaderChanged() {
        begun.clear();
        withLoss.clear();
        stuckSinceNanos = OptionalLong.empty();
        isStuck = false;
    }

    /** Whether too many voters have lost data for an election. Any thread. */
    public boolean isStuck() {
        return isStuck;
    }

    /** Whether this member leads, and {@code peer} is a voter. */
    boolean leadsVoter(long peer) {
        return parts.standing().leader() == parts.memberId()
                && parts.standing().confState().voters().contains(peer);
    }

    /** {@code peer} has reported a loss. This member may lead or not, and be {@code intact} itself or not. */
    void heard(long peer, Loss loss, boolean intact) {
        ConfState conf = parts.standing().confState();
        if (parts.standing().leader() == 0) {
            withLoss.add(peer);
            warnIfStuck(conf, intact);
        }
        if (parts.standing().leader() != parts.memberId() || conf.isJoint() || changing) {
            return;
        }
        Long before = begun.put(peer, loss.token());
        if (before == null || before != loss.token()) {
            node.step(new LocalEvent.PeerForgot(peer));
        }
        if (conf.voters().contains(peer)) {
            /* First it has to know, durably, that it was a voter. */
            if (loss.wasVoter() && canSpare(peer, conf, this::isReachable)) {
                change(peer, ConfChangeType.ADD_LEARNER_NODE, Bytes.EMPTY);
            }
        } else if (conf.learners().contains(peer)) {
            CompletableFuture<?> unusedEnd = node.fullStatus().thenAccept(
                    status -> parts.nodeLoop().execute(() -> maybeEndRecovery(peer, loss, status)));
        }
    }

    /**
     * A member that has lost data does not vote until a leader has helped it, and a leader needs the votes of a majority. A member that has
     * lost data itself, or has just started, may know neither the leader nor the present voters. It does not warn: somebody could give up a
     * cluster that recovers by itself.
     */
    private void warnIfStuck(ConfState conf, boolean intact) {
        long whole = conf.voters().stream()
                .filter(id -> !withLoss.contains(id)).count();
        boolean canTell = conf.voters().contains(parts.memberId()) && !conf.isJoint() && intact;
        if (!canTell || whole > conf.voters().size() / 2) {
            stuckSinceNanos = OptionalLong.empty();
            isStuck = false;
            return;
        }
        long nowNanos = parts.host().loops().clock().nanos();
        if (stuckSinceNanos.isEmpty()) {
            stuckSinceNanos = OptionalLong.of(nowNanos);
        }
        isStuck = nowNanos - stuckSinceNanos.getAsLong() >= STUCK_NANOS;
        if (!hasWarned && isStuck) {
            hasWarned = true;
            LOGGER.log(Level.ERROR, "nobody can be elected any more: too many voters have lost"
                    + " data, as after their disks were put back to copies that were not made"
                    + " at the same moment. Begin a new cluster with the state of the member whose"
                    + " log ends with the highest term, and then the highest index"
                    + " group={0} voters={1} in-order={2}",
                    parts.config().group(), conf.voters().size(), whole);
        }
    }

    /** Whether the other voters are a quorum without {@code peer}, as far as they are {@code reachable}. */
    static boolean canSpare(long peer, ConfState conf, LongPredicate reachable) {
        long rest = conf.voters().stream().filter(id -> id != peer).count();
        long there = conf.voters().stream().filter(id -> id != peer && reachable.test(id)).count();
        return there > rest / 2;
    }

    private boolean isReachable(long id) {
        return id == parts.memberId() || parts.host().network().isConnected(id);
    }

    private void maybeEndRecovery(long peer, Loss loss, Status status) {
        Progress progress = status.progress().get(peer);
        if (progress != null && !changing
                && progress.match() >= status.basic().hardState().commit()
                && parts.standing().leader() == parts.memberId()) {
            change(peer, loss.wasVoter()
                    ? ConfChangeType.ADD_NODE
                    : ConfChangeType.ADD_LEARNER_NODE, context(loss.token()));
        }
    }

    private void change(long peer, ConfChangeType type, Bytes context) {
        LOGGER.log(Level.INFO, "a member that lost data comes back group={0}"
                + " member={1} step={2}", parts.config().group(), Long.toHexString(peer), type);
        changing = true;
        CompletableFuture<?> unusedEnd = changeMembership
                .apply(new ConfChange.V2(ConfChangeTransition.AUTO,
                        List.of(new ConfChangeSingle(type, peer)), context))
                .whenComplete((ignored, failure) -> parts.nodeLoop()
                        .execute(() -> changing = false));
    }

    private static Bytes context(long token) {
        ByteBuffer context = ByteBuffer.allocate(PREFIX.size() + Long.BYTES);
        PREFIX.copyTo(context);
        return Bytes.copyOf(context.putLong(token).flip());
    }

    /** The token of the loss that {@code change} ends; empty if it is another change. */
    static OptionalLong token(ConfChange change) {
        Bytes context = change.context();
        boolean isRejoin = context.size() == PREFIX.size() + Long.BYTES
                && context.slice(0, PREFIX.size()).equals(PREFIX) && change.changes().size() == 1;
        return isRejoin
                ? OptionalLong.of(context.asByteBuffer().getLong(PREFIX.size()))
                : OptionalLong.empty();
    }
}
