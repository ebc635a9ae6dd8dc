// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AlreadyBegunException;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupPart;
import java.time.Duration;
import java.util.List;

/**
 * Stops a founder without entries that is <em>outnumbered</em>: so many founders run another generation that its own can elect no leader
 * (ADR 38). It deletes nothing. Belongs to the node loop.
 */
public final class FounderCheck implements GroupPart {
    /** How long the others may take to follow, if a program destroys and starts the group on one host after the other. */
    private static final long GRACE_NANOS = Duration.ofSeconds(3).toNanos();

    /** The generation that this start has chosen after a tombstone. */
    public enum Choice {
        /** The start has found no tombstone, or joins. The member waits for founders that still run an earlier generation. */
        NONE,
        /** The destroyed one, in which the member had seen no campaign. */
        SAME_GENERATION,
        /** The one after the destroyed one. */
        NEXT_GENERATION
    }

    private final Recovery recovery;
    private final Group group;
    private final PromiseLedger ledger;
    private final Choice choice;
    private long outnumberedNanos;

    public FounderCheck(Recovery recovery, PromiseLedger ledger, Choice choice) {
        this.recovery = recovery;
        this.ledger = ledger;
        this.choice = choice;
        group = recovery.group();
    }

    /** A member that may not vote would sleep, and reports do not wake it. */
    @Override
    public boolean isIdle() {
        return choice == Choice.NONE || !waitsForFirstLeader() || founders().stream()
                .noneMatch(id -> id != group.memberId() && group.health().runsGroup(id));
    }

    @Override
    public void tick(long nowTick) {
        if (!waitsForFirstLeader()) {
            return;
        }
        List<Long> others = founders().stream().filter(this::runsAnotherGeneration).toList();
        if (2 * others.size() < founders().size()) {
            outnumberedNanos = 0;
        } else if (choice == Choice.SAME_GENERATION
                && 2 * others.stream().filter(this::isAhead).count() > founders().size()) {
            // All hosts have destroyed the group, and only this one had missed its election. With a loss, the Fence lets it follow.
            recovery.votingRight().lost("the other founders have begun a later generation");
        } else {
            outnumberedNanos += group.config().tick().toNanos();
            if (outnumberedNanos >= GRACE_NANOS) {
                recovery.inbox().fail(new AlreadyBegunException(explain(others.getFirst())));
            }
        }
    }

    private boolean waitsForFirstLeader() {
        if (group.status().leader() != 0 || founders().isEmpty()) {
            return false;
        }
        EntryId last = group.core().basicStatus().last();
        return !Generations.isPastStart(last) && !recovery.fence().followsRecovery();
    }

    private List<Long> founders() {
        return group.status().confState().voters();
    }

    /* A peer without a log moves on by itself. So does this member, if the answer of a peer that is ahead reveals a loss. */
    private boolean runsAnotherGeneration(long peer) {
        VotingRight right = recovery.votingRight();
        return log(peer).index() > 0 && !recovery.isOwn(log(peer)) && group.health().counts(peer)
                && (isAhead(peer)
                        ? right.votes() && right.hasAnswerOf(peer)
                        : choice != Choice.NONE);
    }

    private boolean isAhead(long peer) {
        return log(peer).term() > group.status().term();
    }

    private EntryId log(long peer) {
        return ledger.lastReport(peer, group.id()).durable();
    }

    private String explain(long peer) {
        long ownTerm = group.status().term();
        long newestTerm = founders().stream().mapToLong(id -> log(id).term()).reduce(ownTerm,
                Math::max);
        return ("member %x has begun %s of group %s, which can elect no leader: member %x runs %s."
                + " If the others have a leader, destroy this group on this host, and start it with"
                + " GroupStart.JOIN and an empty state. To give up all data of the group instead, destroy"
                + " it on each founder, call RaftHost.create with generation %s there, and start it")
                .formatted(group.memberId(), Generations.describe(Generations.range(ownTerm)),
                        group.id(), peer,
                        Generations.describe(Generations.range(log(peer).term())),
                        Generations.of(newestTerm) + 1);
    }
}
