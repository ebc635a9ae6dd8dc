// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.apply;

import static java.util.Objects.requireNonNull;

import io.jangada.network.Network;
import io.jangada.raft.DropReason;
import io.jangada.raft.RawNode;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.node.Node;
import io.jangada.raft.node.Proposal;
import io.jangada.raftnode.MembershipResult;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.group.GroupLoop;
import io.jangada.raftnode.group.GroupPart;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.protocol.internal.ConfChangeEntries;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.raftnode.trace.Instruments;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Numbers this member's commands and changes of membership, and gives them to the node. {@link ApplyAnswers} completes their futures.
 * Thread-safe, unless a method says otherwise.
 *
 * @param <R> the result of a command
 */
public final class Proposer<R> implements GroupPart {
    /** 2^64 divided by the golden ratio. Its multiples are far apart. */
    private static final long SPREAD = 0x9e37_79b9_7f4a_7c15L;

    private final Group group;
    private final GroupLoop loop;
    private final Node node;
    private final Instruments instruments;
    private final long timeoutTicks;
    private final PendingProposals<ProposalResult<R>> commands;
    private final PendingProposals<MembershipResult> changes;
    private final Forwarded forwarded;
    private final LostProposals lost;
    /**
     * The thread on which the apply loop completes futures of this group now. Any thread reads it, but only to compare it with itself, so
     * an outdated value does no harm.
     */
    private @Nullable Thread answering;
    /** Whether the callbacks of these futures have made proposals. Apply loop. */
    private boolean hasEnqueued;

    /** @param core is only read, on the node loop */
    public Proposer(Group group, GroupLoop loop, Node node, RawNode core, Network network,
            Instruments instruments, RandomGenerator random) {
        this.group = group;
        this.loop = loop;
        this.node = node;
        this.instruments = instruments;
        timeoutTicks = loop.ticksIn(group.config().proposalTimeout().toNanos());
        LongPredicate leadsIn = term -> core.term() == term && core.leader() == group.memberId();
        int countMax = group.config().limits().pendingProposalsMax();
        // A stamped command names no proposer. So the members' numbers must differ, even if their generators have the same seed.
        long firstSequence = random.nextLong() + SPREAD * group.memberId();
        commands = new PendingProposals<>(firstSequence, countMax, new ProposalEndings<>(),
                () -> group.status().leader(), core::term, leadsIn);
        changes = new PendingProposals<>(random.nextLong(), countMax, new ChangeEndings(),
                () -> group.status().leader(), core::term, leadsIn);
        forwarded = new Forwarded(group.id(), group.memberId(), network, loop, commands, changes);
        lost = new LostProposals(core, loop::requestNow, group.config().electionTimeoutTicks(),
                List.of(commands, changes));
    }

    /**
     * Proposes {@code command}, unless the caller has a {@code refusal} for it.
     *
     * @param proposer see {@link Envelope#proposer()}
     * @param term the term in which this member must lead; 0 for any leader
     * @throws IllegalArgumentException if the command is too large
     */
    public CompletableFuture<ProposalResult<R>> propose(Bytes command, long proposer, long term,
            Optional<DropReason> refusal) {
        requireNonNull(command, "command");
        if (command.size() > group.config().limits().proposalBytesMax()) {
            throw new IllegalArgumentException("the command has " + command.size()
                    + " bytes, more than " + group.config().limits().proposalBytesMax());
        }
        CompletableFuture<ProposalResult<R>> future = new GuardedFuture<>();
        instruments.proposed(group.id(), future);
        long sequence = commands.nextSequence();
        var proposal = refusal.isPresent()
                ? null
                : commands.command(Envelope.seal(proposer, sequence, command), sequence,
                        future, loop.requestNow() + timeoutTicks);
        if (proposal == null) {
            future.complete(new ProposalResult.Refused<>(refusal.orElse(DropReason.OVERLOADED),
                    true, group.status().leader()));
        } else {
            proposal.bindTo(term);
            submit(proposal);
        }
        return future;
    }

    /** Proposes {@code change}. */
    public CompletableFuture<MembershipResult> propose(ConfChange change) {
        CompletableFuture<MembershipResult> future = new GuardedFuture<>();
        long sequence = changes.nextSequence();
        Proposal proposal = changes.change(
                ConfChangeEntries.seal(change, group.memberId(), sequence), sequence, future,
                loop.requestNow() + timeoutTicks);
        if (proposal == null) {
            future.complete(
                    new MembershipResult.Refused(DropReason.OVERLOADED, group.status().leader()));
        } else {
            submit(proposal);
        }
        return future;
    }

    private void submit(Proposal proposal) {
        if (Thread.currentThread() == answering) {
            node.enqueue(proposal);
            hasEnqueued = true;
        } else {
            node.propose(proposal);
        }
        if (loop.isStopped()) { // The group may have ended its open proposals before this one came.
            stop();
        }
    }

    /**
     * Records that the apply loop begins to complete futures. Their callbacks often propose again. If each of these proposals woke the node
     * loop, each would get messages of its own. Apply loop.
     */
    void beginAnswers() {
        answering = Thread.currentThread();
    }

    /** Lets the node take the proposals that the callbacks have made. Apply loop. */
    void endAnswers() {
        answering = null;
        if (hasEnqueued) {
            hasEnqueued = false;
            node.flush();
        }
    }

    public Forwarded forwarded() {
        return forwarded;
    }

    public LostProposals lost() {
        return lost;
    }

    /** The commands that have no result yet. */
    public PendingProposals<ProposalResult<R>> commands() {
        return commands;
    }

    /** The changes of membership that have no result yet. */
    public PendingProposals<MembershipResult> changes() {
        return changes;
    }

    /** Ends the proposals whose time is over. Node loop. */
    @Override
    public void tick(long nowTick) {
        commands.expire(loop.requestNow());
        changes.expire(loop.requestNow());
    }

    @Override
    public boolean isIdle() {
        return commands.count() == 0 && changes.count() == 0;
    }

    /** Ends all open proposals. */
    @Override
    public void stop() {
        commands.stop();
        changes.stop();
    }
}
