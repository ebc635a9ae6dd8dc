// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AlreadyBegunException;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import java.util.List;
import java.util.Optional;

/**
 * Watches a founder without entries that is <em>outnumbered</em>: so many founders run another generation that its own can elect no leader
 * (ADR 38). Founders of an earlier generation may still follow, since a program may replace the group host by host, at any pace. So the
 * member reports the problem, and waits. It gives up only on proof that a later generation has begun, and deletes nothing.
 *
 * <p>Belongs to the node loop, except {@link #explainWait}.
 */
public final class FounderCheck implements GroupPart {
    /** The generation that this start has chosen. */
    public enum Choice {
        /** The start has not repeated a creation. */
        NONE,
        /** The destroyed one, in which the member had seen no campaign. */
        SAME_GENERATION
    }

    private final Inbox inbox;
    private final Fence fence;
    private final VotingRight right;
    private final Group group;
    private final PromiseLedger ledger;
    private final Choice choice;

    public FounderCheck(Group group, Inbox inbox, Fence fence, VotingRight right,
            PromiseLedger ledger, Choice choice) {
        this.group = group;
        this.inbox = inbox;
        this.fence = fence;
        this.right = right;
        this.ledger = ledger;
        this.choice = choice;
    }

    @Override
    public void tick(long nowTick) {
        if (group.status().leader() != 0 || !hasNotBegun(group.core().basicStatus().last())) {
            return;
        }
        List<Long> ahead = founders().stream().filter(this::isAhead).toList();
        if (outnumber(ahead)) {
            ahead.stream().filter(peer -> Generations.isPastStart(log(peer))).findFirst()
                    .ifPresent(this::giveUp);
        }
    }

    private void giveUp(long peer) {
        if (choice == Choice.SAME_GENERATION) {
            // All hosts have destroyed the group, and only this one had missed its election. With a loss, the Fence lets it follow.
            right.lost(
                    "the other initial members have destroyed and re-created the group, so the log of this member"
                            + " is out of date");
        } else {
            inbox.fail(new AlreadyBegunException(explain(peer)));
        }
    }

    /** Explains why a member whose log ends at {@code last} waits, if it is outnumbered. Any thread. */
    public Optional<String> explainWait(EntryId last) {
        if (group.isStopped() || group.status().leader() != 0 || !hasNotBegun(last)) {
            return Optional.empty();
        }
        List<Long> others = founders().stream().filter(this::runsAnotherGeneration).toList();
        return outnumber(others)
                ? Optional.of(
                        "waiting for the other initial members, which is normal while you re-create the group host"
                                + " by host. If you are not doing that, "
                                + explain(others.getFirst()))
                : Optional.empty();
    }

    private boolean hasNotBegun(EntryId last) {
        return !Generations.isPastStart(last) && !fence.followsRecovery();
    }

    private boolean outnumber(List<Long> others) {
        return !others.isEmpty() && 2 * others.size() >= founders().size();
    }

    private List<Long> founders() {
        return group.status().confState().voters();
    }

    /* A peer without a log moves on by itself. */
    private boolean runsAnotherGeneration(long peer) {
        return log(peer).index() > 0 && !fence.isOwn(log(peer));
    }

    /* This member moves on by itself too, if the peer's answer reveals a loss. */
    private boolean isAhead(long peer) {
        return runsAnotherGeneration(peer) && log(peer).term() > group.status().term()
                && group.health().counts(peer) && right.votes() && right.hasAnswerOf(peer);
    }

    private EntryId log(long peer) {
        return ledger.lastReport(peer, group.id()).durable();
    }

    private String explain(long peer) {
        long ownTerm = group.status().term();
        long newestTerm = founders().stream().mapToLong(id -> log(id).term()).reduce(ownTerm,
                Math::max);
        return ("the members disagree on how the group was created or re-created, so this member cannot form a"
                + " quorum: member %x bootstrapped %s of group %s, but member %x runs %s. The generation is a"
                + " number that increases each time a group is re-created. If the other members"
                + " have a leader, destroy this group on this host, and start it with"
                + " GroupStart.JOIN and an empty state. To give up all data of the group instead, destroy it on each"
                + " initial member, call RaftHost.create with generation %s there, and start it")
                .formatted(group.memberId(), Generations.describe(Generations.range(ownTerm)),
                        group.id(), peer,
                        Generations.describe(Generations.range(log(peer).term())),
                        Generations.of(newestTerm) + 1);
    }
}
