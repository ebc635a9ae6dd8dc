// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.apply;

import io.jangada.raft.StorageApply;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.node.Node;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.MembershipResult;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.group.GroupEvent;
import io.jangada.raftnode.group.GroupLoop;
import io.jangada.raftnode.group.Observers;
import io.jangada.raftnode.loops.ApplyLoop;
import io.jangada.raftnode.protocol.internal.ConfChangeEntries;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.raftnode.recovery.VotingGroup;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.storage.GroupStorage;
import io.jangada.raftnode.storage.WalWriter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reports the results of the apply loop to the proposers, the core and the observers. Called by the
 * apply loop.
 *
 * @param votingGroup the group's recovery
 * @param node changes its configuration, and learns what is applied
 * @param proposer has this member's proposals and changes of membership
 * @param <R> the result of a command
 */
public record ApplyAnswers<R>(Group group, GroupLoop loop, ApplyLoop applyLoop, Observers observers,
        GroupStorage storage, Snapshots snapshots, WalWriter writer, VotingGroup votingGroup,
        Node node, Proposer<R> proposer) implements EntryApplier.Listener<R> {

    private static final Logger LOGGER = System.getLogger(ApplyAnswers.class.getName());
    /** About the memory that an entry takes beyond its encoded size. */
    private static final long ENTRY_BYTES = 16;
    /** After this many answers, the node loop gets the proposals that their callbacks made. So it does not idle during a large batch. */
    private static final int ANSWERS_MAX = 256;

    @Override
    public void applied(List<Entry> entries, List<R> results) {
        for (int from = 0; from < entries.size(); from += ANSWERS_MAX) {
            int to = Math.min(entries.size(), from + ANSWERS_MAX);
            proposer.beginAnswers();
            try {
                for (int i = from; i < to; i++) {
                    applyLoop.progressed();
                    answer(entries.get(i), results.get(i));
                }
            } finally {
                proposer.endAnswers();
            }
        }
    }

    private void answer(Entry entry, R result) {
        Bytes sealed = entry.data();
        if (Envelope.mayBeOf(Envelope.proposer(sealed), group.memberId())) {
            proposer.commands().end(Envelope.sequence(sealed),
                    new ProposalResult.Applied<>(entry.id(), result));
        }
    }

    @Override
    public void putIntoForce(EntryId id, ConfChange change, EntryApplier.ConfChangeDone inForce) {
        votingGroup.beforeChange(ConfChangeEntries.plain(change));
        loop.execute(() -> changeCore(id, change, inForce));
    }

    /*
     * This must run on the node loop. Otherwise, the core could send messages by the new membership
     * before the group has it.
     */
    private void changeCore(EntryId id, ConfChange change, EntryApplier.ConfChangeDone inForce) {
        CompletableFuture<?> unusedEnd = node.applyConfChange(change)
                .whenComplete((result, failure) -> {
                    if (failure == null) {
                        loop.handle(new GroupEvent.MembershipChanged(id.index(), result,
                                MemberAddresses.decode(ConfChangeEntries.plain(change).context()),
                                false));
                        votingGroup.votingRight().checkAnswers();
                        applyLoop.execute(() -> inForce.inForce(result));
                    } else {
                        loop.fail(failure);
                    }
                });
    }

    @Override
    public void membershipApplied(EntryId id, ConfChange change, ConfState result) {
        ConfChangeEntries.envelope(change)
                .filter(envelope -> envelope.proposer() == group.memberId())
                .ifPresent(envelope -> proposer.changes().end(envelope.sequence(),
                        new MembershipResult.Changed(id, result)));
        /* If all members crash and forget that this change is committed, they need a quorum of the voters before it. One of those may
         * be gone by then, although the present voters have a quorum. */
        writer.forceCommits();
        ConfChange plain = ConfChangeEntries.plain(change);
        votingGroup.afterChange(plain);
        observers.tell(one -> one.membershipChanged(result, Optional.of(plain)));
    }

    @Override
    public void done(List<StorageApply> applies, long index) {
        applies.forEach(apply -> applyLoop.dealtWith(apply.entries().size()));
        loop.execute(() -> {
            long bytes = 0;
            for (StorageApply apply : applies) {
                node.step(apply.done());
                proposer.lost().applied(apply.entries().getLast().term());
                storage.applied(apply.entries());
                bytes += ENTRY_BYTES * apply.entries().size() + Entry.encodedBytes(apply.entries());
            }
            if (group.leads() && group.status().servedTerm() == 0) {
                loop.handle(
                        new GroupEvent.TermApplied(applies.getLast().entries().getLast().term()));
            }
            storage.pack(index);
            snapshots.applied(index, bytes);
        });
    }

    @Override
    public void restored(AppliedState at) {
        loop.execute(() -> {
            proposer.lost().unseenTo(at.index());
            proposer.lost().applied(at.last().term());
        });
        observers.tell(one -> one.restored(at));
        observers.tell(one -> one.membershipChanged(at.confState(), Optional.empty()));
    }

    @Override
    public void trim() {
        proposer.commands().trim();
        proposer.changes().trim();
    }

    @Override
    public void skipped(EntryId id) {
        loop.execute(() -> proposer.lost().unseenTo(id.index()));
        LOGGER.log(Level.WARNING, "entry skipped, as configured group=" + group.id()
                + " member=" + Long.toHexString(group.memberId()) + " index=" + id.index()
                + " term=" + id.term());
    }
}
