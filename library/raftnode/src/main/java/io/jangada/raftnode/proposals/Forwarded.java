// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.proposals;

import io.jangada.network.Network;
import io.jangada.raft.ConfChangeRefusal;
import io.jangada.raft.DropReason;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.MembershipResult;
import io.jangada.raftnode.protocol.internal.ConfChangeEntries;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.raftnode.protocol.internal.PeerMessage.ProposalsRefused;
import io.jangada.raftnode.protocol.internal.RefusalReason;
import io.jangada.raftnode.state.GroupStatus;
import io.jangada.raftnode.state.Inbox;
import java.util.List;
import java.util.Optional;

/**
 * Proposals that a follower has forwarded to the leader. Only one copy of each exists. If it
 * certainly did not reach the leader's log, the proposer gets a refusal at once and need not wait
 * for its timeout. Belongs to the node loop, unless a method says otherwise.
 *
 * @param group the group
 * @param member this member's ID; it also forwards proposals of other members, whose results it
 *     ignores
 * @param network the network to the proposers
 * @param proposals this member's proposals
 * @param changes this member's changes of membership
 */
public record Forwarded(long group, long member, Network network, Inbox inbox,
        PendingProposals<?> proposals, PendingProposals<MembershipResult> changes) {

    /**
     * Refuses the commands in {@code proposed} and notifies their proposer. This member leads, but
     * refuses commands because of full disks. Any thread.
     *
     * @param why the reason from {@link GroupStatus#refusal}
     */
    public void refuseCommands(Message.Propose proposed, DropReason why) {
        tellRefused(proposed.from(),
                proposed.entries().stream().filter(Forwarded::isCommand).toList(),
                why == DropReason.DISK_FULL
                        ? RefusalReason.DISK_FULL
                        : RefusalReason.TRANSFER_IN_PROGRESS);
    }

    /** Notifies the proposer that the core of this member has dropped {@code proposed}. */
    public void dropped(Message.Propose proposed, DropReason reason) {
        if (reason != DropReason.MALFORMED) { // No member sends malformed proposals.
            tellRefused(proposed.from(), proposed.entries(), switch (reason) {
                case TRANSFER_IN_PROGRESS -> RefusalReason.TRANSFER_IN_PROGRESS;
                case UNCOMMITTED_LIMIT -> RefusalReason.UNCOMMITTED_LIMIT;
                default -> RefusalReason.NO_LEADER;
            });
        }
    }

    private void tellRefused(long proposer, List<Entry> entries, RefusalReason reason) {
        List<Long> refused = entries.stream().flatMap(entry -> envelope(entry).stream())
                .filter(one -> Envelope.mayBeOf(one.proposer(), proposer)).map(Envelope::sequence)
                .toList();
        for (int at = 0; at < refused.size(); at += ProposalsRefused.SEQUENCES_MAX) {
            tell(proposer, new ProposalsRefused(group, reason, refused.subList(at,
                    Math.min(refused.size(), at + ProposalsRefused.SEQUENCES_MAX))));
        }
    }

    /*
     * The proposer may be this member: if another member has lost leadership to this one, it sends
     * forwarded proposals back.
     */
    private void tell(long proposer, ProposalsRefused refusal) {
        if (proposer == member) {
            refused(refusal);
        } else {
            network.sendNote(proposer, refusal.encode());
        }
    }

    private static boolean isCommand(Entry entry) {
        return entry.type() == EntryType.NORMAL;
    }

    private static Optional<Envelope> envelope(Entry entry) {
        return isCommand(entry)
                ? Envelope.open(entry.data())
                : ConfChangeEntries.envelope(ConfChangeEntries.open(entry));
    }

    /** Ends proposals of this member that the leader has refused. Any thread. */
    public void refused(ProposalsRefused refusal) {
        inbox.post(() -> end(refusal));
    }

    private void end(ProposalsRefused refusal) {
        for (long sequence : refusal.sequences()) {
            switch (refusal.reason()) {
                case DISK_FULL -> proposals.refuse(sequence, DropReason.DISK_FULL);
                case CHANGE_PENDING -> changes.end(sequence, new MembershipResult.Invalid(true,
                        "an earlier membership change is still in progress on the leader: retry when it has finished"));
                case CHANGE_IMPOSSIBLE -> changes.end(sequence, new MembershipResult.Invalid(false,
                        "the membership change is not valid for the leader's current configuration: check the group's members"));
                case TRANSFER_IN_PROGRESS -> refuse(sequence, DropReason.TRANSFER_IN_PROGRESS);
                case UNCOMMITTED_LIMIT -> refuse(sequence, DropReason.UNCOMMITTED_LIMIT);
                case NO_LEADER -> refuse(sequence, DropReason.NO_LEADER);
            }
        }
    }

    /*
     * Commands and changes have sequence numbers that start at random, so only one of them has this
     * number.
     */
    private void refuse(long sequence, DropReason reason) {
        proposals.refuse(sequence, reason);
        changes.refuse(sequence, reason);
    }

    /** Ends this member's proposals in {@code unsent}, which the network has certainly not sent. Any thread. */
    public void notSent(Message.Propose unsent) {
        inbox.post(() -> unsent.entries()
                .forEach(entry -> envelope(entry)
                        .filter(one -> Envelope.mayBeOf(one.proposer(), member))
                        .ifPresent(one -> refuse(one.sequence(), DropReason.NO_LEADER))));
    }

    /** Tells the proposer of {@code change}, which may be this member, that this leader's core has refused it. */
    public void changeRefused(ConfChange change, ConfChangeRefusal refusal) {
        ConfChangeEntries.envelope(change).ifPresent(envelope -> refuseChange(envelope, refusal));
    }

    private void refuseChange(Envelope envelope, ConfChangeRefusal refusal) {
        boolean mayRetry = switch (refusal) {
            case ConfChangeRefusal.Pending _ -> true;
            case ConfChangeRefusal.MustLeaveJoint _ -> true;
            case ConfChangeRefusal.NotJoint _ -> false;
            case ConfChangeRefusal.Impossible _ -> false;
        };
        if (envelope.proposer() == member) {
            changes.end(envelope.sequence(),
                    new MembershipResult.Invalid(mayRetry, explain(refusal)));
        } else {
            ProposalsRefused message = new ProposalsRefused(group, mayRetry
                    ? RefusalReason.CHANGE_PENDING
                    : RefusalReason.CHANGE_IMPOSSIBLE, List.of(envelope.sequence()));
            network.sendNote(envelope.proposer(), message.encode());
        }
    }

    private static String explain(ConfChangeRefusal refusal) {
        return switch (refusal) {
            case ConfChangeRefusal.Pending(long index, long applied) ->
                "an earlier membership change may be pending: retry when the leader has applied index "
                        + index + " (it has applied " + applied + ")";
            case ConfChangeRefusal.MustLeaveJoint() ->
                "the group must first leave its joint configuration, before any other membership change";
            case ConfChangeRefusal.NotJoint() -> "there is no joint configuration to leave";
            case ConfChangeRefusal.Impossible(String explanation) -> explanation;
        };
    }
}
