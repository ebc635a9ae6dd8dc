// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.Report;

/**
 * The log that a peer reports in a group, beside the log to which the group has bound that peer (docs/spec/Binding.tla). Immutable.
 *
 * <ul>
 * <li>A log that a {@link Binding} has replaced never counts, not even for reads, read leases or leadership transfers. Its successor
 *     counts only once this member has applied that binding. Otherwise the peer could vote twice, once with each disk.
 * <li>A voter does not count while it checks for lost data, or has a loss. It may have voted in a later term, and lost that vote.
 * </ul>
 *
 * @param last the peer's last report
 */
public record PeerLog(long peer, GroupReport last, Binding binding) {

    /** Whether the peer itself reports that it lacks no data, and its log counts. */
    public boolean isIntact(AppliedMembership members) {
        return last.votes() && isBound(members);
    }

    /** Whether the peer's acknowledgements count. A learner's progress stays after its promotion, so it too needs the bound log. */
    public boolean follows(AppliedMembership members) {
        if (last.votes()) {
            return isBound(members);
        }
        boolean isVoter = members.electorate().voters().contains(peer);
        if (last.loss() == null) {
            return !isVoter && isBound(members);
        }
        return isBound(members) || (!isVoter && binding.logId() == 0);
    }

    /** Whether the entries up to {@code members} bind the peer to this log. */
    public boolean isBound(AppliedMembership members) {
        Report.Loss loss = last.loss();
        return loss == null
                ? last.logId() <= members.index() && !isReplaced()
                : binding.ends(loss.token(), members.index());
    }

    /** Whether the group has bound the peer to a later log. */
    public boolean isReplaced() {
        return last.logId() < binding.logId();
    }
}
