// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.host.Groups;
import java.util.Map;

/**
 * What a member tells a peer of itself: first on each connection, then once a second. It says only what is on the disk. Immutable.
 *
 * @param run the sender's present run
 * @param follows the run of the sender that the peer knows, if the sender's directory remembers it; else {@link Run#NONE}
 * @param known the run of the peer that the sender knows; {@link Run#NONE} if none
 * @param asks the groups about which the sender wants an {@link Answer}
 * @param durable by group, the term and the commit index on the sender's disk
 * @param losses by group, what the sender has lost
 */
public record Report(Run run, Run follows, Run known, Groups asks, Map<Long, EntryId> durable,
        Map<Long, Loss> losses) {

    /**
     * A loss in one group.
     *
     * @param token names the loss: the change of membership that carries it ends the recovery
     * @param wasVoter whether a leader has said that the member is a voter; else it ends as the learner that it was
     */
    public record Loss(long token, boolean wasVoter) {}

    public Report {
        durable = Map.copyOf(durable);
        losses = Map.copyOf(losses);
    }

    /** Whether the sender has lost nothing in {@code group}, and knows it. It cannot name each of very many groups. */
    public boolean votes(long group) {
        return !asks.mayContain(group) && !losses.containsKey(group)
                && (durable.containsKey(group) || durable.size() >= Groups.COUNT_MAX);
    }
}
