// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.apply;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.node.Node;
import io.jangada.raft.node.Proposal;
import io.jangada.raftnode.MembershipResult;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.entries.ConfChangeEntries;
import io.jangada.raftnode.entries.Envelope;
import io.jangada.raftnode.group.GroupParts;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.loops.Ticker;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Numbers this member's commands and changes of membership, and gives them to the node. {@link ApplyAnswers} completes their futures.
 * Thread-safe, unless a method says otherwise.
 *
 * @param <R> the result of a command
 */
public final class Proposer<R> {
    private final GroupParts parts;
    private final Ticker ticker;
    private final BooleanSupplier isStopped;
    private final long timeoutTicks;
    private final PendingProposals<ProposalResult<R>> commands;
    private final PendingProposals<MembershipResult> changes;
    /**
     * The thread on which the apply loop completes futures of this group now. Any thread reads it, but only to compare it with itself, so
     * an outdated value does no harm.
     */
    private @Nullable Thread answering;
    /** Whether the callbacks of these futures have made proposals. Apply loop. */
    private boolean hasEnqueued;

    /** @param coreTerm returns the core's term, on the node loop */
    public Proposer(GroupParts parts, LongSupplier coreTerm, Ticker ticker,
            BooleanSupplier isStopped) {
        this.parts = parts;
        this.ticker = ticker;
        this.isStopped = isStopped;
        timeoutTicks = ticker.in(parts.config().proposalTimeout().toNanos());
        int countMax = parts.config().limits().pendingProposalsMax();
        commands = new PendingProposals<>(parts.host().random().nextLong(), countMax,
                new ProposalEndings<>(), parts.standing()::leader, coreTerm);
        changes = new PendingProposals<>(parts.host().random().nextLong(), countMax,
                new ChangeEndings(), parts.standing()::leader, coreTerm);
    }

    /**
     * Proposes {@code command}, unless the caller has a {@code refusal} for it.
     *
     * @throws IllegalArgumentException if the command is too large
     */
    public CompletableFuture<ProposalResult<R>> propose(Node node, Bytes command,
            Optional<DropReason> refusal) {
        requireNonNull(command, "command");
        if (command.size() > parts.config().limits().proposalBytesMax()) {
            throw new IllegalArgumentException("the command has " + command.size()
                    + " bytes, more than " + parts.config().limits().proposalBytesMax());
        }
        CompletableFuture<ProposalResult<R>> future = new GuardedFuture<>();
        parts.host().instruments().proposed(parts.config().group(), future);
        long sequence = commands.nextSequence();
        Proposal proposal = refusal.isPresent()
                ? null
                : commands.command(Envelope.seal(parts.memberId(), sequence, command), sequence,
                        future, ticker.now() + timeoutTicks);
        if (proposal == null) {
            future.complete(new ProposalResult.Refused<>(refusal.orElse(DropReason.OVERLOADED),
                    true, parts.standing().leader()));
        } else {
            submit(node, proposal);
        }
        return future;
    }

    /** Proposes {@code change}. */
    public CompletableFuture<MembershipResult> propose(Node node, ConfChange change) {
        CompletableFuture<MembershipResult> future = new GuardedFuture<>();
        long sequence = changes.nextSequence();
        Proposal proposal = changes.change(
                ConfChangeEntries.seal(change, parts.memberId(), sequence), sequence, future,
                ticker.now() + timeoutTicks);
        if (proposal == null) {
            future.complete(
                    new MembershipResult.Refused(DropReason.OVERLOADED, parts.standing().leader()));
        } else {
            submit(node, proposal);
        }
        return future;
    }

    private void submit(Node node, Proposal proposal) {
        if (Thread.currentThread() == answering) {
            node.enqueue(proposal);
            hasEnqueued = true;
        } else {
            node.propose(proposal);
        }
        if (isStopped.getAsBoolean()) { // The group may have ended its open proposals before this one came.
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

    /** Lets {@code node} take the proposals that the callbacks have made. Apply loop. */
    void endAnswers(Node node) {
        answering = null;
        if (hasEnqueued) {
            hasEnqueued = false;
            node.flush();
        }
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
    public void expire(long nowTick) {
        commands.expire(nowTick);
        changes.expire(nowTick);
    }

    /** Ends all open proposals. */
    public void stop() {
        commands.stop();
        changes.stop();
    }
}
