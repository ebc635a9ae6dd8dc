// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.network.Network;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.ChangeRefusal;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.peers.Questions;
import io.jangada.raftnode.protocol.internal.ChangeAnswer;
import io.jangada.raftnode.protocol.internal.ChangeRequest;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.MembershipView;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends a call to the leader, once, and ends with the leader's result. Once the call is sent, only the leader can refuse it. Belongs to the
 * node loop.
 */
final class Forwarding implements MembershipStep {
    /** The time for the leader's other steps, beside the catch-up. */
    private static final int PROPOSAL_TIMEOUTS = 5;
    /** Keeps deadlines from overflowing. */
    private static final long FOREVER_NANOS = Long.MAX_VALUE / 4;

    private final ChangeRequest change;
    private final Group group;
    /** Advances the call. Any thread. */
    private final Runnable resume;
    private final Questions questions;
    private final Patience grace;
    private @Nullable CompletableFuture<AskResult> asked;
    private long leader;
    private long term;
    /** This member's commit index when it sent the call. */
    private long sentIndex;

    /** @param grace how long the call waits after a change of the leader, or for this member to apply the change */
    Forwarding(ChangeRequest change, Group group, Questions questions, Runnable resume,
            Patience grace) {
        this.change = change;
        this.group = group;
        this.resume = resume;
        this.questions = questions;
        this.grace = grace;
    }

    @Override
    public Verdict advance(MembershipView view) {
        if (asked == null) {
            int bytes = message(0).encode().size();
            if (bytes > Network.NOTE_BYTES_MAX) {
                return MembershipSteps.refused(ChangeRefusal.NOT_LEADER, view,
                        "the membership change is " + bytes
                                + " bytes, but a follower forwards at most "
                                + Network.NOTE_BYTES_MAX + " bytes: make the change on the leader");
            }
            asked = send(view);
        }
        return switch (asked.getNow(null)) {
            case null -> await(view, asked);
            case AskResult.Refused() -> MembershipSteps.notLeader(view);
            case AskResult.Unknown() -> MembershipSteps.unknown(view);
            case AskResult.Answered(Bytes body) -> answered(view, ChangeAnswer.decode(body));
        };
    }

    private CompletableFuture<AskResult> send(MembershipView view) {
        leader = view.leader();
        term = group.status().term();
        sentIndex = view.core().basic().hardState().commit();
        Duration patience = group.config().proposalTimeout().multipliedBy(PROPOSAL_TIMEOUTS)
                .plusNanos(Math.clamp(change.within().toNanos(), 0, FOREVER_NANOS));
        CompletableFuture<AskResult> answer = questions.ask(leader, this::message, patience);
        var _ = answer.thenRun(resume);
        return answer;
    }

    private PeerMessage message(long number) {
        return new PeerMessage.ChangeWanted(number, group.id(), change);
    }

    private Verdict await(MembershipView view, CompletableFuture<AskResult> answer) {
        // The application may stop a removed member before the answer arrives. The removal is the last step of each call.
        if (hasLeft(view)
                && (change.joining() == 0 || view.config().isVoter(change.joining()))) {
            answer.complete(new AskResult.Unknown());
            return new Verdict.End(new ChangeResult.Done(view.config().toConfState()));
        }
        if (view.leader() == leader && group.status().term() == term) {
            grace.reset();
        } else if (!grace.lasts(view)) { // Not at once: a leader that leaves hands over, and then finishes the call.
            answer.complete(new AskResult.Unknown());
            return MembershipSteps.unknown(view);
        }
        return MembershipSteps.WAIT;
    }

    /* The caller should see its change on this member. A member that has left may never get the last entry. */
    private Verdict answered(MembershipView view, ChangeAnswer answer) {
        if (answer.result() instanceof ChangeResult.Unknown) {
            return MembershipSteps.unknown(view);
        }
        boolean lags = group.status().membership().index() < answer.index() && !hasLeft(view);
        return lags && grace.lasts(view) ? MembershipSteps.WAIT : new Verdict.End(answer.result());
    }

    /* A member that lags may apply an earlier removal, after which it has returned. */
    private boolean hasLeft(MembershipView view) {
        return change.leaving() == view.member() && view.isRemoved()
                && (view.isMember(view.member())
                        || group.status().membership().index() > sentIndex);
    }
}
