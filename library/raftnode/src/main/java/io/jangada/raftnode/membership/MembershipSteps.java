// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.quorum.IdSet;
import io.jangada.raftnode.ChangeRefusal;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MembershipResult;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.UnknownCause;
import io.jangada.raftnode.leadership.HandOver;
import io.jangada.raftnode.membership.MembershipStep.Verdict;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.peers.Questions;
import io.jangada.raftnode.proposals.Proposals;
import io.jangada.raftnode.protocol.internal.ChangeRequest;
import io.jangada.raftnode.reads.Reads;
import io.jangada.raftnode.snapshots.Compaction;
import io.jangada.raftnode.state.CatchUpRounds;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.MembershipView;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Makes the steps of the calls of {@code Membership}, on any thread. Each step belongs to one call, on the node loop.
 *
 * @param resume advances the calls, because a step has its answer; any thread
 */
record MembershipSteps(Group group, Proposals<?> proposals, HandOver handOver, Peers peers,
        Questions questions, Reads reads, Compaction compaction, Runnable resume) {

    static final Verdict NEXT = new Verdict.Next();
    static final Verdict WAIT = new Verdict.Wait();

    /** Runs {@code step} to its end if {@code isNeeded} holds when its turn comes. */
    static MembershipStep when(Predicate<MembershipView> isNeeded, MembershipStep step) {
        return new MembershipStep() {
            private boolean hasBegun;

            @Override
            public Verdict advance(MembershipView view) {
                hasBegun = hasBegun || isNeeded.test(view);
                return hasBegun ? step.advance(view) : NEXT;
            }
        };
    }

    /** Runs {@code steps} one after the other. */
    static MembershipStep inTurn(MembershipStep... steps) {
        Queue<MembershipStep> remaining = new ArrayDeque<>(List.of(steps));
        return view -> {
            for (; !remaining.isEmpty(); remaining.remove()) {
                Verdict verdict = remaining.element().advance(view);
                if (!verdict.equals(NEXT)) {
                    return verdict;
                }
            }
            return NEXT;
        };
    }

    /** Passes once all {@code steps} pass on the same view. So a step may be checked again after it has passed. */
    static MembershipStep together(MembershipStep... steps) {
        return view -> {
            for (MembershipStep step : steps) {
                Verdict verdict = step.advance(view);
                if (!verdict.equals(NEXT)) {
                    return verdict;
                }
            }
            return NEXT;
        };
    }

    static Verdict.End refused(ChangeRefusal reason, MembershipView view, String explanation) {
        return new Verdict.End(new ChangeResult.Refused(reason, view.leader(), explanation));
    }

    static Verdict.End unknown(MembershipView view) {
        return new Verdict.End(new ChangeResult.Unknown(UnknownCause.TIMED_OUT, view.leader()));
    }

    static Verdict.End notLeader(MembershipView view) {
        return refused(ChangeRefusal.NOT_LEADER, view,
                "member " + Long.toHexString(view.member()) + " is not the leader");
    }

    /**
     * Decides which member runs the following steps of a call. That is the leader: any other member may have outdated members, so it forwards
     * the call. A call that {@code waitsForLeader} waits a proposal timeout for an election; any other is refused at once.
     */
    MembershipStep routed(ChangeRequest change, Predicate<MembershipView> waitsForLeader) {
        MembershipStep currentView = currentView();
        var forwarding = new Forwarding(change, group, questions, resume, proposalTimeout());
        Patience patience = proposalTimeout();
        return new MembershipStep() {
            private boolean isForwarded;

            @Override
            public Verdict advance(MembershipView view) {
                if (isForwarded) {
                    return forwarding.advance(view);
                }
                if (view.isRemoved()) {
                    return notLeader(view);
                }
                if (view.leads()) {
                    return currentView.advance(view);
                }
                if (peers.isAccepted(view.leader()) && peers.isConnected(view.leader())) {
                    isForwarded = true;
                    return forwarding.advance(view);
                }
                return patience.lasts(view) && waitsForLeader.test(view) ? WAIT : notLeader(view);
            }
        };
    }

    /**
     * Waits for a linearizable read, after which this member has applied every change that was committed before the call. A leader needs it
     * too: it may apply late, or may have been replaced.
     */
    MembershipStep currentView() {
        return new MembershipStep() {
            private @Nullable CompletableFuture<ReadResult> read;

            @Override
            public Verdict advance(MembershipView view) {
                if (read == null) {
                    read = reads.readIndex();
                    var _ = read.thenRun(resume);
                }
                return switch (read.getNow(null)) {
                    case null -> WAIT;
                    case ReadResult.Ready _ -> NEXT;
                    case ReadResult.Refused refused -> refused(ChangeRefusal.NOT_TAKEN, view,
                            "cannot confirm the current membership, because the linearizable read was refused: "
                                    + refused.reason());
                };
            }
        };
    }

    MembershipStep addressChecked(Member member, AddressCheck.Claim claim) {
        return new AddressCheck(member, claim, peers, resume);
    }

    /**
     * Waits until a majority of the current voters and a majority of the future voters are active. A member may have failed a moment ago,
     * and an idle host does not notice that its disk hangs. So a member counts only once it has stored an entry that is newer than this
     * step.
     */
    MembershipStep quorumKept(UnaryOperator<IdSet> votersToCome) {
        long patienceTicks = group.config().electionTimeoutTicks();
        return new MembershipStep() {
            private long lastTick = -1;
            private long newIndex;

            @Override
            public Verdict advance(MembershipView view) {
                if (!view.leads()) {
                    return notLeader(view);
                }
                if (lastTick < 0) {
                    lastTick = view.nowTick() + patienceTicks;
                    newIndex = view.lastIndex() + 1;
                }
                if (view.lastIndex() < newIndex) {
                    group.node().propose(Bytes.EMPTY, _ -> {}); // No state machine gets this entry.
                }
                IdSet now = view.config().incoming();
                IdSet then = votersToCome.apply(now);
                if (active(view, now) > now.size() / 2 && active(view, then) > then.size() / 2) {
                    return NEXT;
                }
                // Active members may only be busy.
                boolean areActive = then.toList().stream().filter(view::isActive)
                        .count() > then.size() / 2;
                return view.nowTick() < lastTick + (areActive ? 2 * patienceTicks : 0)
                        ? WAIT
                        : refused(ChangeRefusal.WOULD_LOSE_QUORUM, view,
                                "too few active voters: a membership change needs a majority of both the current and"
                                        + " the future voters. The leader heard from "
                                        + active(view, then) + " of the future voters "
                                        + then + " and " + active(view, now)
                                        + " of the current voters "
                                        + now);
            }

            private long active(MembershipView view, IdSet voters) {
                return voters.toList().stream()
                        .filter(id -> view.isActive(id) && view.match(id) >= newIndex).count();
            }
        };
    }

    MembershipStep caughtUp(Member member, Duration within) {
        return caughtUp(member.id(), within,
                member.addresses().isEmpty() ? "" : " at the address " + member.addresses());
    }

    /** Gives the member an election timeout to catch up. */
    MembershipStep caughtUp(long id) {
        return caughtUp(id,
                group.config().tick().multipliedBy(group.config().electionTimeoutTicks()), "");
    }

    /** Waits until a learner has {@linkplain CatchUpRounds caught up}, and reports that it lacks no data. */
    private MembershipStep caughtUp(long id, Duration within, String place) {
        var rounds = new CatchUpRounds(id, group.config().electionTimeoutTicks());
        var patience = new Patience(group.ticksIn(within.toNanos()));
        return new MembershipStep() {
            private boolean wasHeard;

            @Override
            public Verdict advance(MembershipView view) {
                if (!view.leads()) {
                    return notLeader(view);
                }
                if (!view.isMember(id)) {
                    return refused(ChangeRefusal.UNKNOWN_MEMBER, view,
                            "member " + Long.toHexString(id)
                                    + " was removed from the group while it was catching up");
                }
                wasHeard |= view.health().isHeard(id, view.core());
                if (rounds.advance(view) && view.isActive(id)) {
                    return NEXT;
                }
                return patience.lasts(view)
                        ? WAIT
                        : refused(ChangeRefusal.NOT_CAUGHT_UP, view, "member "
                                + Long.toHexString(id) + " did not catch up to index "
                                + rounds.roundIndex()
                                + " within " + within.toMillis() + " ms" + place
                                + "; it stays a learner. " + advice(view));
            }

            private String advice(MembershipView view) {
                return compaction.obstacleToSending()
                        .filter(_ -> wasHeard && view.match(id) <= 0)
                        .map(obstacle -> "The leader cannot send it a snapshot: " + obstacle)
                        .orElse("Check that the member is running and reachable");
            }
        };
    }

    /**
     * Proposes the change that {@code change} returns, if any, and waits for its result. If the leader still has an
     * earlier change in progress, or was just elected, this step proposes the change again for a
     * limited time. It retries at most once in a tick, because each attempt adds an entry to the log.
     *
     * <p>Other calls and repairs change the members too. So each attempt first passes the guard, and a leader's attempt holds only for the
     * members that the guard has seen.
     */
    MembershipStep propose(MembershipStep guard,
            Function<MembershipView, Optional<ConfChange>> change) {
        Patience patience = electionTimeout();
        return new MembershipStep() {
            private @Nullable CompletableFuture<MembershipResult> proposed;
            private long retryTick = -1;
            private boolean removesThis;

            @Override
            public Verdict advance(MembershipView view) {
                if (proposed == null) {
                    Verdict verdict = view.leads() ? guard.advance(view) : notLeader(view);
                    Optional<ConfChange> wanted = change.apply(view);
                    if (!verdict.equals(NEXT) || wanted.isEmpty()) {
                        return verdict;
                    }
                    removesThis = wanted.get().changes().stream()
                            .anyMatch(one -> one.type() == ConfChangeType.REMOVE_NODE
                                    && one.nodeId() == view.member());
                    proposed = new CompletableFuture<>();
                    proposals.proposeAsLeader(wanted.get(), proposed);
                    var _ = proposed.thenRun(resume);
                }
                boolean hasTime = patience.lasts(view);
                if (removesThis && view.isRemoved()) {
                    // The leader may drop this member before it has sent it the commit.
                    return NEXT;
                }
                MembershipResult result = proposed.getNow(null);
                return switch (result) {
                    case null -> WAIT;
                    case MembershipResult.Changed _ -> NEXT;
                    case MembershipResult.Refused refused when hasTime
                            && refused.reason() == DropReason.LEADER_CHANGED ->
                        retry(view);
                    case MembershipResult.Refused refused ->
                        refused(ChangeRefusal.NOT_TAKEN, view, refused.reason().name());
                    case MembershipResult.Invalid invalid when hasTime && invalid.mayRetry() ->
                        retry(view);
                    case MembershipResult.Invalid invalid ->
                        refused(ChangeRefusal.CHANGE_IN_PROGRESS, view, invalid.explanation());
                    case MembershipResult.Unknown unknown -> new Verdict.End(
                            new ChangeResult.Unknown(unknown.cause(), view.leader()));
                };
            }

            private Verdict retry(MembershipView view) {
                if (view.nowTick() > retryTick) {
                    retryTick = view.nowTick();
                    proposed = null;
                }
                return WAIT;
            }
        };
    }

    /** Waits briefly until no other call changes the voters: a new leader may just be finishing the call of its predecessor. */
    MembershipStep exclusive(BooleanSupplier getsTurn) {
        Patience patience = electionTimeout();
        return new MembershipStep() {
            private boolean hasTurn;

            @Override
            public Verdict advance(MembershipView view) {
                if (!view.leads()) {
                    return notLeader(view);
                }
                hasTurn = hasTurn || getsTurn.getAsBoolean();
                if (hasTurn) {
                    return NEXT;
                }
                return patience.lasts(view)
                        ? WAIT
                        : refused(ChangeRefusal.CHANGE_IN_PROGRESS, view,
                                "another call is changing the voters of the group; retry when it has finished");
            }
        };
    }

    /** Waits until the group has left its joint configuration. The leader does this by itself. */
    MembershipStep settled() {
        Patience patience = proposalTimeout();
        return view -> {
            if (!view.config().isJoint()) {
                return NEXT;
            }
            return patience.lasts(view) ? WAIT : unknown(view);
        };
    }

    /** Transfers leadership, if this member leads. */
    MembershipStep handedOver() {
        return new MembershipStep() {
            private @Nullable CompletableFuture<Boolean> begun;

            @Override
            public Verdict advance(MembershipView view) {
                if (!view.leads() && view.leader() != 0 && view.leader() != view.member()) {
                    return NEXT;
                }
                if (begun == null) {
                    begun = handOver.begin();
                }
                return begun.isDone()
                        ? refused(ChangeRefusal.LEADS, view,
                                "the leader must transfer leadership before it leaves,"
                                        + " but no other member took over; check the other voters, and retry")
                        : WAIT;
            }
        };
    }

    private Patience electionTimeout() {
        return new Patience(group.config().electionTimeoutTicks());
    }

    private Patience proposalTimeout() {
        return new Patience(group.ticksIn(group.config().proposalTimeout().toNanos()));
    }
}
