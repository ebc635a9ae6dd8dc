// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.apply;

import io.jangada.raft.ConfChangeRefusal;
import io.jangada.raft.DropReason;
import io.jangada.raft.RaftTracer;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.tracker.TrackerConfig;
import io.jangada.raftnode.MembershipResult;
import io.jangada.raftnode.UnknownCause;
import io.jangada.raftnode.entries.ConfChangeEntries;
import io.jangada.raftnode.entries.Envelope;
import io.jangada.raftnode.group.GroupParts;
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
     * @param parts the group
     * @param changes this member's changes of membership
     * @param atLimit runs when the core refuses a proposal at its limit on uncommitted bytes
     */
    public record Refusals(GroupParts parts, PendingProposals<MembershipResult> changes,
            Runnable atLimit) implements RaftTracer {
        @Override
        public void uncommittedLimitReached() {
            atLimit.run();
        }

        @Override
        public void confChangeRefused(ConfChange change, TrackerConfig inForce,
                ConfChangeRefusal refusal) {
            ConfChangeEntries.envelope(change).ifPresent(envelope -> refuse(envelope, refusal));
        }

        private void refuse(Envelope envelope, ConfChangeRefusal refusal) {
            boolean mayRetry = switch (refusal) {
                case ConfChangeRefusal.Pending ignored -> true;
                case ConfChangeRefusal.MustLeaveJoint ignored -> true;
                case ConfChangeRefusal.NotJoint ignored -> false;
                case ConfChangeRefusal.Impossible ignored -> false;
            };
            if (envelope.proposer() == parts.memberId()) {
                changes.end(envelope.sequence(),
                        new MembershipResult.Invalid(mayRetry, explain(refusal)));
            } else {
                ProposalsRefused message = new ProposalsRefused(parts.config().group(), mayRetry
                        ? RefusalReason.CHANGE_PENDING
                        : RefusalReason.CHANGE_IMPOSSIBLE, List.of(envelope.sequence()));
                parts.host().network().sendNote(envelope.proposer(), message.encode());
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
