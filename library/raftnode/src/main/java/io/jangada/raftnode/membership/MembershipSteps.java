// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.node.Node;
import io.jangada.raft.quorum.IdSet;
import io.jangada.raftnode.ChangeRefusal;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.MembershipResult;
import io.jangada.raftnode.UnknownCause;
import io.jangada.raftnode.leadership.HandOver;
import io.jangada.raftnode.state.CatchUpRounds;
import io.jangada.raftnode.membership.MembershipStep.Verdict;
import io.jangada.raftnode.state.MembershipView;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The steps of the calls of {@code Membership}. Each object belongs to one call, on the node loop.
 */
final class MembershipSteps {
    static final Verdict NEXT = new Verdict.Next();
    static final Verdict WAIT = new Verdict.Wait();

    private MembershipSteps() {}

    /** Ends the call if {@code check} returns a result. */
    static MembershipStep check(Function<MembershipView, Optional<ChangeResult>> check) {
        return view -> check.apply(view).<Verdict>map(Verdict.End::new).orElse(NEXT);
    }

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

    static Verdict.End notLeader(MembershipView view) {
        return refused(ChangeRefusal.NOT_LEADER, view,
                "member " + Long.toHexString(view.member()) + " is not the leader");
    }

    /**
     * Waits until a majority of the current voters and a majority of the future voters are active. A member may have failed a moment ago,
     * and an idle host does not notice that its disk hangs. So a member counts only once it has stored an entry that is newer than this
     * step.
     */
    static final class QuorumKept implements MembershipStep {
        private final UnaryOperator<IdSet> votersToCome;
        private final long patienceTicks;
        private final Node node;
        private long lastTick = -1;
        private long newIndex;

        QuorumKept(UnaryOperator<IdSet> votersToCome, long patienceTicks, Node node) {
            this.votersToCome = votersToCome;
            this.patienceTicks = patienceTicks;
            this.node = node;
        }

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
                node.propose(Bytes.EMPTY, _ -> {}); // No state machine gets this entry.
            }
            IdSet now = view.config().incoming();
            IdSet then = votersToCome.apply(now);
            if (active(view, now) > now.size() / 2 && active(view, then) > then.size() / 2) {
                return NEXT;
            }
            // Active members may only be busy.
            boolean areActive = then.toList().stream().filter(view::isActive).count() > then.size()
                    / 2;
            return view.nowTick() < lastTick + (areActive ? 2 * patienceTicks : 0)
                    ? WAIT
                    : refused(ChangeRefusal.WOULD_LOSE_QUORUM, view,
                            "too few active voters: a membership change needs a majority of both the current and"
                                    + " the future voters. The leader heard from "
                                    + active(view, then) + " of the future voters "
                                    + then + " and " + active(view, now) + " of the current voters "
                                    + now);
        }

        private long active(MembershipView view, IdSet voters) {
            return voters.toList().stream()
                    .filter(id -> view.isActive(id) && view.match(id) >= newIndex).count();
        }
    }

    /** Waits until a learner has {@linkplain CatchUpRounds caught up}, and reports that it lacks no data. */
    static final class CaughtUp implements MembershipStep {
        private final long id;
        private final CatchUpRounds rounds;
        private final String attempt;
        private final Supplier<Optional<String>> snapshotObstacle;
        private final long patienceTicks;
        private long lastTick = -1;
        private boolean wasHeard;

        /** @param attempt the time and the place, in words */
        CaughtUp(long id, long roundTicksMax, long patienceTicks, String attempt,
                Supplier<Optional<String>> snapshotObstacle) {
            this.attempt = attempt;
            this.snapshotObstacle = snapshotObstacle;
            this.id = id;
            rounds = new CatchUpRounds(id, roundTicksMax);
            this.patienceTicks = patienceTicks;
        }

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
            if (lastTick < 0) {
                lastTick = view.nowTick() + patienceTicks;
            }
            wasHeard |= view.health().isHeard(id, view.core());
            if (rounds.advance(view) && view.isActive(id)) {
                return NEXT;
            }
            return view.nowTick() < lastTick
                    ? WAIT
                    : refused(ChangeRefusal.NOT_CAUGHT_UP, view, "member "
                            + Long.toHexString(id) + " did not catch up to index "
                            + rounds.roundIndex()
                            + " " + attempt
                            + "; it stays a learner. " + advice(view));
        }

        private String advice(MembershipView view) {
            return snapshotObstacle.get()
                    .filter(_ -> wasHeard && view.match(id) <= 0)
                    .map(obstacle -> "The leader cannot send it a snapshot: " + obstacle)
                    .orElse("Check that the member is running and reachable");
        }
    }

    /**
     * Proposes a change, if one is needed, and waits for its result. If the leader still has an
     * earlier change in progress, or was just elected, this step proposes the change again for a
     * limited time. It retries at most once in a tick, because each attempt adds an entry to the log.
     *
     * <p>Other calls and repairs change the members too. So each attempt first passes the guard, and a leader's attempt holds only for the
     * members that the guard has seen.
     */
    static final class Change implements MembershipStep {
        private final MembershipStep guard;
        private final Function<MembershipView, Optional<ConfChange>> change;
        private final BiFunction<ConfChange, MembershipView, CompletableFuture<MembershipResult>> propose;
        private final long patienceTicks;
        private long lastTick = -1;
        private @Nullable CompletableFuture<MembershipResult> proposed;
        private long retryTick = -1;
        private boolean removesThis;

        Change(MembershipStep guard, Function<MembershipView, Optional<ConfChange>> change,
                BiFunction<ConfChange, MembershipView, CompletableFuture<MembershipResult>> propose,
                long patienceTicks) {
            this.guard = guard;
            this.change = change;
            this.propose = propose;
            this.patienceTicks = patienceTicks;
        }

        @Override
        public Verdict advance(MembershipView view) {
            if (proposed == null) {
                Verdict verdict = guard.advance(view);
                Optional<ConfChange> wanted = change.apply(view);
                if (!verdict.equals(NEXT) || wanted.isEmpty()) {
                    return verdict;
                }
                removesThis = wanted.get().changes().stream()
                        .anyMatch(one -> one.type() == ConfChangeType.REMOVE_NODE
                                && one.nodeId() == view.member());
                lastTick = lastTick < 0 ? view.nowTick() + patienceTicks : lastTick;
                proposed = propose.apply(wanted.get(), view);
            }
            if (removesThis && view.isRemoved()) {
                // The leader may drop this member before it has sent it the commit.
                return NEXT;
            }
            MembershipResult result = proposed.getNow(null);
            return switch (result) {
                case null -> WAIT;
                case MembershipResult.Changed _ -> NEXT;
                case MembershipResult.Refused(DropReason reason, long _) when reason == DropReason.LEADER_CHANGED
                        && view.nowTick() < lastTick ->
                    retry(view);
                case MembershipResult.Refused refused ->
                    refused(ChangeRefusal.NOT_TAKEN, view, refused.reason().name());
                case MembershipResult.Invalid invalid when invalid.mayRetry()
                        && view.nowTick() < lastTick ->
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
    }

    /** Waits briefly until no other call changes the voters: a new leader may just be finishing the call of its predecessor. */
    static final class Exclusive implements MembershipStep {
        private final BooleanSupplier getsTurn;
        private final long patienceTicks;
        private long lastTick = -1;
        private boolean hasTurn;

        Exclusive(BooleanSupplier getsTurn, long patienceTicks) {
            this.getsTurn = getsTurn;
            this.patienceTicks = patienceTicks;
        }

        @Override
        public Verdict advance(MembershipView view) {
            if (!view.leads()) {
                return notLeader(view);
            }
            hasTurn = hasTurn || getsTurn.getAsBoolean();
            if (hasTurn) {
                return NEXT;
            }
            lastTick = lastTick < 0 ? view.nowTick() + patienceTicks : lastTick;
            return view.nowTick() < lastTick
                    ? WAIT
                    : refused(ChangeRefusal.CHANGE_IN_PROGRESS, view,
                            "another call is changing the voters of the group; retry when it has finished");
        }
    }

    /** Waits until the group has left its joint configuration. The leader does this by itself. */
    static final class Settled implements MembershipStep {
        private final long patienceTicks;
        private long lastTick = -1;

        Settled(long patienceTicks) {
            this.patienceTicks = patienceTicks;
        }

        @Override
        public Verdict advance(MembershipView view) {
            if (!view.config().isJoint()) {
                return NEXT;
            }
            lastTick = lastTick < 0 ? view.nowTick() + patienceTicks : lastTick;
            return view.nowTick() < lastTick
                    ? WAIT
                    : new Verdict.End(new ChangeResult.Unknown(UnknownCause.TIMED_OUT,
                            view.leader()));
        }
    }

    /** Transfers leadership, if this member leads. */
    static final class HandedOver implements MembershipStep {
        private final HandOver handOver;
        private @Nullable CompletableFuture<Boolean> begun;

        HandedOver(HandOver handOver) {
            this.handOver = handOver;
        }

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
    }
}
