// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.Status;
import io.jangada.raft.tracker.Progress;
import io.jangada.raft.tracker.ProgressState;
import io.jangada.raftnode.TransferResult;
import io.jangada.raftnode.peers.PeerHealth;
import io.jangada.raftnode.state.Core;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Picks the member that leads a group next: at a close, a removal, a full or hung disk, a state machine that stalls or lags, and for
 * priority or balance. A candidate is a voter that {@linkplain PeerHealth#canServe can serve}, and waits for no snapshot. The order is:
 *
 * <ol>
 * <li>those whose logs lag by less than about half an election timeout, because the leader refuses proposals until its successor has the
 *     whole log;
 * <li>the highest priority;
 * <li>those whose state machines {@linkplain PeerHealth#keepsUp keep up};
 * <li>the longest log (Raft thesis 3.10);
 * <li>the {@link #precedence}.
 * </ol>
 *
 * <p>A host reports a stalled state machine to its peers after about a second. With more than 100 of them, all its groups count as stalled.
 *
 * <p>No question wakes the group. Belongs to the node loop.
 */
public final class NextLeader {
    /**
     * How long a former leader declines offers of the group, unless it gave the group away by an offer. It had a reason to stop leading: a
     * bad link, a full disk, its coming removal, or a call of the application. A restart ends the wait.
     */
    private static final long REST_NANOS = Duration.ofSeconds(30).toNanos();

    private final Group group;
    private final LongFunction<CompletableFuture<TransferResult>> transfer;
    private final Core core;
    private final PeerHealth health;
    /** The commit index, sampled three times in an election timeout. A transfer has a whole one. */
    private long sampledCommit;
    /** The sample before that. */
    private long caughtUpIndex;
    private boolean hasLed;
    /** The last transfer that followed an offer. */
    private @Nullable CompletableFuture<TransferResult> givenAway;
    private long restEndNanos;
    private @Nullable Map<Long, Integer> disputedPriorities;

    NextLeader(Group group, LongFunction<CompletableFuture<TransferResult>> transfer) {
        this.group = group;
        this.transfer = transfer;
        core = group.core();
        health = group.health();
        restEndNanos = group.nanos();
    }

    /**
     * The order among equals. In group 1, it is the order of the IDs. In other groups it is random, but the same on all
     * members, so that the groups of a few hosts have different leaders.
     */
    public static Comparator<Long> precedence(long group) {
        return group == 1
                ? Long::compareUnsigned
                : Comparator.comparingLong(id -> new SplittableRandom(31 * group + id).nextLong());
    }

    /**
     * The order in which members campaign when they need not wait for a timeout: those that apply come first. If a report is late, two
     * members may disagree. At worst, their election timeouts then decide. The order applies to the first election, and after the leader's
     * process exits. A stalled member can still win with a longer log, after its timeout, or by {@code transferLeadership}.
     */
    public static Comparator<Long> electionOrder(long group, PeerHealth health) {
        return Comparator.comparing((Long member) -> !health.applies(member))
                .thenComparing(precedence(group));
    }

    /** The best candidate that is active; 0 if there is none. A transfer in progress keeps its target, if that is such a candidate. */
    long choose() {
        Status leader = core.status();
        long target = leader.basic().transferTarget();
        return isActiveCandidate(target, leader) ? target : best(leader, _ -> true);
    }

    /**
     * The best candidate that keeps up, for a leader that lags; 0 unless such members are a majority. Without a majority, the others would
     * fall ever further behind a quicker leader.
     */
    long chooseQuicker() {
        Status leader = core.status();
        LongPredicate isQuick = peer -> health.keepsUp(peer) && isActiveCandidate(peer, leader);
        return group.status().isMajority(isQuick) ? best(leader, isQuick) : 0;
    }

    private long best(Status leader, LongPredicate among) {
        return group.status().confState().voters().stream()
                .filter(peer -> isActiveCandidate(peer, leader) && among.test(peer))
                .max(Comparator.comparing((Long peer) -> match(peer, leader) >= caughtUpIndex)
                        .thenComparingInt(this::priority)
                        .thenComparing(health::keepsUp)
                        .thenComparingLong(peer -> match(peer, leader))
                        .thenComparing(precedence(group.id()).reversed()))
                .orElse(0L);
    }

    /** Why the balancer should give the group to {@code voter}; empty if it must not. */
    Optional<PlannedTransfer.Reason> reasonToGiveTo(long voter, boolean balances) {
        if (priority(voter) > priority(group.memberId())) {
            return Optional.of(PlannedTransfer.Reason.PRIORITY);
        }
        return balances && voter != group.memberId()
                && priority(voter) == priority(group.memberId())
                        ? Optional.of(PlannedTransfer.Reason.BALANCE)
                        : Optional.empty();
    }

    /** Whether no transfer is in progress, and {@code peer} is an active candidate that has stored the log up to {@code index}. */
    boolean canGiveTo(long peer, long index) {
        Status leader = core.status();
        return leader.basic().transferTarget() == 0 && isActiveCandidate(peer, leader)
                && match(peer, leader) >= index;
    }

    /** Whether this member could take over from {@code leader}, and serve at once. */
    boolean canSucceed(long leader) {
        GroupStatus own = group.status();
        return own.leader() == leader && !own.isStopped() && group.nanos() - restEndNanos >= 0
                && own.votes() && !own.isOwnDiskFull()
                && own.keepsUp() && canLead(group.memberId()) && own.isMajority(health::counts);
    }

    /** Whether any other voter can serve, even if it is not active at this moment. */
    boolean hasCandidate() {
        return group.status().confState().voters().stream()
                .anyMatch(voter -> voter != group.memberId() && canLead(voter));
    }

    boolean canLead(long member) {
        return group.status().confState().voters().contains(member) && health.canServe(member);
    }

    private boolean isActiveCandidate(long peer, Status leader) {
        Progress progress = leader.progress().get(peer);
        return peer != group.memberId() && progress != null
                && progress.state() != ProgressState.SNAPSHOT && canLead(peer)
                && health.isActive(peer, leader);
    }

    private static long match(long peer, Status leader) {
        return requireNonNull(leader.progress().get(peer)).match();
    }

    int priority(long member) {
        return group.status().priorities().getOrDefault(member, 0);
    }

    /** Transfers the leadership to a peer that has accepted an offer. */
    CompletableFuture<TransferResult> giveTo(long peer) {
        givenAway = transfer.apply(peer);
        return givenAway;
    }

    /** Records that the leader has other priorities. Returns true only once for this member's current priorities. */
    boolean isFirstDisagreement() {
        boolean isFirst = !group.status().priorities().equals(disputedPriorities);
        disputedPriorities = group.status().priorities();
        return isFirst;
    }

    Group group() {
        return group;
    }

    long commit() {
        return core.basicStatus().hardState().commit();
    }

    void tick(long nowTick) {
        if (nowTick % Math.max(1, group.config().electionTimeoutTicks() / 3) == 0) {
            caughtUpIndex = sampledCommit;
            sampledCommit = commit();
        }
    }

    void leaderChanged() {
        if (hasLed && (givenAway == null || givenAway.isDone())) {
            restEndNanos = group.nanos() + REST_NANOS;
        }
        hasLed = group.leads();
    }
}
