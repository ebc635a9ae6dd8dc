// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.node;

import io.jangada.raft.ProposeOutcome;
import io.jangada.raft.RawNode;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.EntryId;
import java.util.ArrayList;
import java.util.List;

/**
 * The proposals that have left the mailbox. They wait here while there is no leader, and go to the
 * core in batches. Until they are answered, they count for the mailbox's limits. Belongs to the
 * loop.
 */
final class ProposalQueue {
    private final RawNode raw;
    private final Mailbox mailbox;
    private final NodeLimits limits;
    private final BurstQueue<Proposal> held = new BurstQueue<>();

    ProposalQueue(RawNode raw, Mailbox mailbox, NodeLimits limits) {
        this.raw = raw;
        this.mailbox = mailbox;
        this.limits = limits;
    }

    /** The queue that the mailbox fills. */
    BurstQueue<Proposal> held() {
        return held;
    }

    /** Gives all proposals to the core, if there is a leader. */
    void proposeAll() {
        while (!held.isEmpty() && raw.leader() != 0) {
            if (held.element().change() == null) {
                proposeBatch();
            } else {
                proposeChange();
            }
        }
        dropWithdrawn();
    }

    /*
     * Without a leader, proposals that have timed out would keep their memory and their places until
     * the next election. They time out in their order, so the loop looks only at the oldest.
     */
    private void dropWithdrawn() {
        while (!held.isEmpty() && !held.element().isWanted()) {
            mailbox.release(1, held.remove().bytes());
        }
    }

    private void proposeChange() {
        Proposal proposal = held.remove();
        ConfChange change = proposal.change();
        mailbox.release(1, proposal.bytes());
        if (change != null && proposal.isWanted()) {
            proposal.proposed(raw.proposeConfChange(change));
        }
    }

    private void proposeBatch() {
        var proposals = new ArrayList<Proposal>(Math.min(held.size(), limits.batchCountMax()));
        var data = new ArrayList<Bytes>(Math.min(held.size(), limits.batchCountMax()));
        long bytes = 0;
        while (fits(proposals.size(), bytes)) {
            Proposal proposal = held.remove();
            if (!proposal.isWanted()) {
                mailbox.release(1, proposal.bytes());
                continue;
            }
            bytes += proposal.bytes();
            proposals.add(proposal);
            data.add(proposal.data());
        }
        mailbox.release(proposals.size(), bytes);
        if (!proposals.isEmpty()) {
            answer(proposals, raw.propose(data));
        }
    }

    private boolean fits(int count, long bytes) {
        if (held.isEmpty()) {
            return false;
        }
        Proposal next = held.element();
        return next.change() == null && count < limits.batchCountMax()
                && (count == 0 || bytes + next.bytes() <= limits.batchBytesMax());
    }

    /** Each proposal of a batch gets its own log index. */
    private static void answer(List<Proposal> proposals, ProposeOutcome outcome) {
        if (outcome instanceof ProposeOutcome.Appended appended) {
            long index = appended.last().index() - proposals.size();
            for (int i = 0; i < proposals.size(); i++) {
                index++;
                proposals.get(i).proposed(new ProposeOutcome.Appended(
                        new EntryId(appended.last().term(), index)));
            }
        } else {
            for (int i = 0; i < proposals.size(); i++) {
                proposals.get(i).proposed(outcome);
            }
        }
    }

    /** Ends all proposals with {@code outcome}. */
    void dropAll(ProposeOutcome outcome) {
        while (!held.isEmpty()) {
            Proposal proposal = held.remove();
            mailbox.release(1, proposal.bytes());
            proposal.proposed(outcome);
        }
    }
}
