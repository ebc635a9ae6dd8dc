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
import io.jangada.raft.tracker.Progress;
import io.jangada.raftnode.MembershipResult;
import io.jangada.raftnode.peers.PeerHealth;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.Report.Loss;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEffect;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The leader's steps to repair a member that has lost data; {@link VotingRight} is that member's side. The member reports its loss at
 * least once a second. At each report, the leader takes the next step:
 *
 * <ol>
 * <li>It resets the member's progress, and probes how much of the log the member still has.
 * <li>It makes the member a learner, if the other voters can form a quorum without it.
 * <li>Once the member has caught up, it gives the member its former role. This change carries the token of the loss. An only voter
 *     leaves the member a learner.
 * <li>If the member still reports the loss 5 s later, it repeats the token in a change that changes nothing. The member may have got its
 *     role from a snapshot, which has no token.
 * </ol>
 *
 * <p>The report and the configuration show which step is next, so a new leader can continue the repair. Belongs to the node loop.
 */
public final class Rejoin {
    private static final Logger LOGGER = System.getLogger(Rejoin.class.getName());
    private static final long STUCK_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long REPEAT_NANOS = Duration.ofSeconds(5).toNanos();
    private static final Bytes PREFIX = Bytes.utf8("jangada-rejoin:");

    private final Group group;
    private final Consumer<GroupEffect> effects;
    private final PeerHealth health;
    /** By member, the token of the loss for which this leader has reset the member's progress. */
    private final Map<Long, Long> resetTokens = new HashMap<>();
    /** By member, since when it reports a loss that the group has repaired. */
    private final Map<Long, Long> unawareSinceNanos = new HashMap<>();
    private @Nullable CompletableFuture<MembershipResult> lastChange;
    /** The members that have reported a loss while this member knew no leader. */
    private final Set<Long> withLoss = new TreeSet<>();
    /** Since when too few voters seem intact for an election; empty if enough are. */
    private OptionalLong stuckSinceNanos = OptionalLong.empty();
    private boolean hasWarned;

    public Rejoin(Group group, Consumer<GroupEffect> effects) {
        this.group = group;
        this.effects = effects;
        health = group.health();
    }

    /** Starts over after a change of leader, because the core has dropped the members' progress. */
    void leaderChanged() {
        resetTokens.clear();
        unawareSinceNanos.clear();
        withLoss.clear();
        stuckSinceNanos = OptionalLong.empty();
        group.unelectable(false);
    }

    /** Whether this member leads, and {@code peer} is a voter. */
    boolean leadsVoter(long peer) {
        return group.leads()
                && group.status().confState().voters().contains(peer);
    }

    /**
     * Handles a loss that {@code peer} reports. A leader takes the next step; a member without a leader checks whether an election is
     * still possible.
     *
     * @param isSelfIntact false if this member has lost data too
     */
    void receiveLoss(long peer, Loss loss, boolean isSelfIntact) {
        unawareSinceNanos.remove(peer);
        ConfState conf = group.status().confState();
        if (group.status().leader() == 0) {
            withLoss.add(peer);
            warnIfStuck(conf, isSelfIntact);
        }
        if (!mayChange()) {
            return;
        }
        Long before = resetTokens.put(peer, loss.token());
        if (before == null || before != loss.token()) {
            effects.accept(new GroupEffect.StepCore(new LocalEvent.PeerForgot(peer)));
        }
        if (conf.voters().contains(peer)) {
            /* The peer must first store that it was a voter. Otherwise it would stay a learner. */
            if (loss.wasVoter() && canSpare(peer, conf, health::counts)) {
                change(peer, ConfChangeType.ADD_LEARNER_NODE, Bytes.EMPTY);
            }
        } else if (conf.learners().contains(peer)) {
            maybeEndRecovery(peer, loss,
                    loss.wasVoter() ? ConfChangeType.ADD_NODE : ConfChangeType.ADD_LEARNER_NODE);
        }
    }

    /** Handles a loss whose token this member has applied. Most such reports are only late, and stop by themselves. */
    void receiveRepairedLoss(long peer, Loss loss) {
        long nowNanos = group.nanos();
        if (mayChange() && nowNanos
                - unawareSinceNanos.computeIfAbsent(peer, ignored -> nowNanos) >= REPEAT_NANOS) {
            maybeEndRecovery(peer, loss, ConfChangeType.UPDATE_NODE);
        }
    }

    private boolean mayChange() {
        return group.leads()
                && !group.status().confState().isJoint()
                && (lastChange == null || lastChange.isDone());
    }

    /**
     * Logs an error if no election is possible: members that lost data need a leader before they vote, and a leader needs a majority's
     * votes. A member that has lost data itself, or has just started, may know neither the leader nor the current voters. It stays silent,
     * because a false alarm could make an operator give up a cluster that would recover.
     */
    private void warnIfStuck(ConfState conf, boolean isSelfIntact) {
        long intactVoters = conf.voters().stream()
                .filter(id -> !withLoss.contains(id)).count();
        boolean canTell = conf.voters().contains(group.memberId()) && !conf.isJoint()
                && isSelfIntact;
        if (!canTell || intactVoters > conf.voters().size() / 2) {
            stuckSinceNanos = OptionalLong.empty();
            group.unelectable(false);
            return;
        }
        long nowNanos = group.nanos();
        if (stuckSinceNanos.isEmpty()) {
            stuckSinceNanos = OptionalLong.of(nowNanos);
        }
        boolean isStuck = nowNanos - stuckSinceNanos.getAsLong() >= STUCK_NANOS;
        group.unelectable(isStuck);
        if (!hasWarned && isStuck) {
            hasWarned = true;
            LOGGER.log(group.level(Level.ERROR, "nobody can be elected any more"),
                    "nobody can be elected any more: too many voters have lost data" + advice()
                            + " group={0,number,#} voters={1} in-order={2}",
                    group.id(), conf.voters().size(), intactVoters);
        }
    }

    private String advice() {
        return Generations.isPastStart(group.core().basicStatus().last())
                ? ", as after their disks were put back to copies that were not made at the same moment."
                        + " Keep all directories, and continue the group with the state of the member"
                        + " whose log ends with the highest term, and then the highest index"
                : ". " + LossScope.adviceIfNew(group.id());
    }

    /** Whether the {@code reachable} voters are a quorum of the configuration without {@code peer}. */
    static boolean canSpare(long peer, ConfState conf, LongPredicate reachable) {
        long others = conf.voters().stream().filter(id -> id != peer).count();
        long reachableOthers = conf.voters().stream().filter(id -> id != peer && reachable.test(id))
                .count();
        return reachableOthers > others / 2;
    }

    /* The core must first reset the peer's progress. */
    private void maybeEndRecovery(long peer, Loss loss, ConfChangeType type) {
        effects.accept(
                new GroupEffect.AfterCore(new GroupEvent.RejoinDue(peer, loss.token(), type)));
    }

    /** Proposes the change with the token, if the peer has caught up. */
    public void maybeRejoin(GroupEvent.RejoinDue due) {
        if (!hasCaughtUp(due.peer(), group.core().status()) || !mayChange()) {
            return;
        }
        ConfChangeType type = due.type();
        // As the second of two voters, the peer must vote in each election. But it needs a leader to learn that it may.
        if (type == ConfChangeType.ADD_NODE && group.status().confState().voters().size() == 1) {
            type = ConfChangeType.ADD_LEARNER_NODE;
            LOGGER.log(group.level(Level.WARNING, "a repaired member stays a learner"),
                    "a repaired member stays a learner, because only one voter is left: promote it group={0,number,#} member={1}",
                    group.id(), Long.toHexString(due.peer()));
        }
        change(due.peer(), type, context(due.token()));
    }

    private static boolean hasCaughtUp(long peer, Status status) {
        Progress progress = status.progress().get(peer);
        return progress != null && progress.match() >= status.basic().hardState().commit();
    }

    private void change(long peer, ConfChangeType type, Bytes context) {
        LOGGER.log(group.level(Level.INFO, "a member that lost data comes back"),
                "a member that lost data comes back group={0,number,#}"
                        + " member={1} step={2}",
                group.id(), Long.toHexString(peer), type);
        unawareSinceNanos.remove(peer);
        lastChange = new CompletableFuture<>();
        effects.accept(new GroupEffect.ProposeChange(new ConfChange.V2(ConfChangeTransition.AUTO,
                List.of(new ConfChangeSingle(type, peer)), context), lastChange));
    }

    private static Bytes context(long token) {
        return new FieldWriter().bytes(PREFIX).int64(token).toBytes();
    }

    /** The token of the loss that {@code change} ends; empty if it is another change. */
    static OptionalLong token(ConfChange change) {
        Bytes context = change.context();
        boolean isRejoin = context.size() == PREFIX.size() + Long.BYTES
                && context.slice(0, PREFIX.size()).equals(PREFIX) && change.changes().size() == 1;
        return isRejoin
                ? OptionalLong.of(context.longAt(PREFIX.size()))
                : OptionalLong.empty();
    }
}
