// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.LocalEvent;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.MembershipResult;
import io.jangada.raftnode.proposals.Proposals;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.protocol.internal.RepairEntries;
import io.jangada.raftnode.protocol.internal.Report.Loss;
import io.jangada.raftnode.state.Bindings;
import io.jangada.raftnode.state.CatchUpRounds;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.MembershipView;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of {@linkplain io.jangada.raftnode.repair a repair}: proposes the demotion, and later the promotion. The
 * member's {@link Binding} shows which of them is next. The demotion records whether the member was a voter, because the member may lose
 * its disk again. The promotion waits until the member reports no loss: a voter that cannot vote would halt a group of two. Belongs to the
 * node loop.
 */
public final class Rejoin {
    private static final Logger LOGGER = System.getLogger(Rejoin.class.getName());

    private final Group group;
    private final Proposals<?> proposals;
    private final Bindings bindings;
    private final StuckElection stuck;
    /** By member, the rounds of those that wait for their promotion. */
    private final Map<Long, CatchUpRounds> rounds = new HashMap<>();
    private @Nullable CompletableFuture<MembershipResult> lastChange;

    public Rejoin(Group group, Proposals<?> proposals, Bindings bindings) {
        this.group = group;
        this.proposals = proposals;
        this.bindings = bindings;
        stuck = new StuckElection(group);
    }

    /** Starts over after a change of leader, because the core has dropped the members' progress. */
    void leaderChanged() {
        rounds.clear();
        stuck.leaderChanged();
    }

    /**
     * Handles a loss that {@code peer} reports.
     *
     * @param isSelfIntact false if this member has lost data too
     */
    void receiveLoss(long peer, Loss loss, boolean isSelfIntact) {
        Binding binding = bindings.of(peer);
        if (group.status().leader() == 0 && binding.token() != loss.token()) {
            stuck.receiveLoss(peer, isSelfIntact);
        }
        if (mayChange() && !group.status().membership().lacks(peer)
                && binding.token() != loss.token()) {
            maybeDemote(peer, loss);
        }
    }

    private void maybeDemote(long peer, Loss loss) {
        ConfState conf = group.status().confState();
        boolean isVoter = conf.voters().contains(peer);
        if (!isVoter || canSpare(peer, conf, group.health()::counts)) {
            propose(RepairEntries.demotion(peer, loss.token(),
                    isVoter || loss.wasVoter() || bindings.of(peer).owesVote()));
        }
    }

    /** Whether the {@code reachable} voters are a quorum of the configuration without {@code peer}. */
    static boolean canSpare(long peer, ConfState conf, LongPredicate reachable) {
        long others = conf.voters().stream().filter(id -> id != peer).count();
        long reachableOthers = conf.voters().stream().filter(id -> id != peer && reachable.test(id))
                .count();
        return reachableOthers > others / 2;
    }

    /** Called once the change {@code id} is in force. After a new binding, the leader's progress would describe the member's old log. */
    void changed(EntryId id, ConfChange change) {
        for (ConfChangeSingle one : change.changes()) {
            rounds.remove(one.nodeId());
            if (group.leads() && bindings.of(one.nodeId()).logId() == id.index()) {
                group.node().step(new LocalEvent.PeerForgot(one.nodeId()));
            }
        }
    }

    /** Promotes a member that waits for that, and has caught up. */
    void tick(long nowTick) {
        if (isIdle() || !mayChange()) {
            return;
        }
        var view = new MembershipView(group.memberId(), group.core().status(), group.health(),
                false, nowTick);
        for (long member : group.members()) {
            if (awaitsPromotion(member) && group.health().counts(member)
                    && roundsOf(member).advance(view)) {
                propose(RepairEntries.promotion(member));
                return;
            }
        }
    }

    private CatchUpRounds roundsOf(long member) {
        return rounds.computeIfAbsent(member,
                id -> new CatchUpRounds(id, group.config().electionTimeoutTicks()));
    }

    /** A member that is away needs no ticks: it wakes the group when it returns. */
    boolean isIdle() {
        return !group.leads() || !hasLearnerToPromote();
    }

    private boolean hasLearnerToPromote() {
        for (long learner : group.status().confState().learners()) {
            if (awaitsPromotion(learner) && group.health().runsGroup(learner)) {
                return true;
            }
        }
        return false;
    }

    /** Whether {@code member} is a learner only because of its repair. */
    private boolean awaitsPromotion(long member) {
        return bindings.of(member).owesVote()
                && group.status().confState().learners().contains(member);
    }

    private boolean mayChange() {
        return group.status().servedTerm() != 0 && !group.status().confState().isJoint()
                && (lastChange == null || lastChange.isDone());
    }

    private void propose(ConfChange change) {
        ConfChangeSingle step = change.changes().getFirst();
        LOGGER.log(group.level(Level.INFO, "repairing a member that lost data"),
                "repairing a member that lost data group={0,number,#} member={1} step={2}",
                group.id(), Long.toHexString(step.nodeId()), step.type());
        lastChange = new CompletableFuture<>();
        proposals.proposeAsLeader(change, lastChange);
    }
}
