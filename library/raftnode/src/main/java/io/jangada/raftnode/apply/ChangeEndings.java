// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.apply;

import io.jangada.network.Network;
import io.jangada.raft.ConfChangeRefusal;
import io.jangada.raft.DropReason;
import io.jangada.raft.model.ConfChange;
import io.jangada.raftnode.MembershipResult;
import io.jangada.raftnode.UnknownCause;
import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.protocol.internal.ConfChangeEntries;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.raftnode.protocol.internal.PeerMessage.ProposalsRefused;
import io.jangada.raftnode.protocol.internal.RefusalReason;
import java.util.List;

/** The results of changes of membership that were not made. Immutable. */
public record ChangeEndings() implements PendingProposals.Endings<MembershipResult> {

    @Override
    public MembershipResult refused(DropReason reason, long leader) {
        return new MembershipResult.Refused(reason, leader);
    }

    @Override
    public MembershipResult unknown(UnknownCause cause, long leader) {
        return new MembershipResult.Unknown(cause);
    }

    /**
     * Reports the changes of membership that the core refuses on a leader. The core reports such a
     * refusal only to its tracer. If another member proposed the change, it gets a message. Called by
     * the node loop.
     *
     * @param changes this member's changes of membership
     */
    public record Refusals(Group group, Network network,
            PendingProposals<MembershipResult> changes) {
        public void refused(ConfChange change, ConfChangeRefusal refusal) {
            ConfChangeEntries.envelope(change).ifPresent(envelope -> refuse(envelope, refusal));
        }

        private void refuse(Envelope envelope, ConfChangeRefusal refusal) {
            boolean mayRetry = switch (refusal) {
                case ConfChangeRefusal.Pending ignored -> true;
                case ConfChangeRefusal.MustLeaveJoint ignored -> true;
                case ConfChangeRefusal.NotJoint ignored -> false;
                case ConfChangeRefusal.Impossible ignored -> false;
            };
            if (envelope.proposer() == group.memberId()) {
                changes.end(envelope.sequence(),
                        new MembershipResult.Invalid(mayRetry, explain(refusal)));
            } else {
                ProposalsRefused message = new ProposalsRefused(group.id(), mayRetry
                        ? RefusalReason.CHANGE_PENDING
                        : RefusalReason.CHANGE_IMPOSSIBLE, List.of(envelope.sequence()));
                network.sendNote(envelope.proposer(), message.encode());
            }
        }

        private static String explain(ConfChangeRefusal refusal) {
            return switch (refusal) {
                case ConfChangeRefusal.Pending(long index, long applied) ->
                    "a change may be in the log up to index " + index + ", applied is " + applied;
                case ConfChangeRefusal.MustLeaveJoint() ->
                    "the group must first leave its joint configuration";
                case ConfChangeRefusal.NotJoint() -> "there is no joint configuration to leave";
                case ConfChangeRefusal.Impossible(String explanation) -> explanation;
            };
        }
    }
}
