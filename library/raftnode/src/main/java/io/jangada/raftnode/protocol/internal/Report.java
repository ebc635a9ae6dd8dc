// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raft.model.EntryId;
import java.util.Map;

/**
 * The part of an introduction that recovery needs. The runs, indexes and losses in it are already on the sender's disk. Immutable.
 *
 * @param run the sender's current run
 * @param follows the sender's run that the receiver has recorded, if the sender's directory remembers it; otherwise {@link Run#NONE}
 * @param known the receiver's run that the sender has recorded; {@link Run#NONE} if there is none
 * @param asks the groups about which the sender wants a {@link PeerMessage.RecoveryAnswer}
 * @param durable by group, the term and the commit index on the sender's disk
 * @param losses the groups in which the sender has lost data
 */
public record Report(Run run, Run follows, Run known, GroupSet asks, Map<Long, EntryId> durable,
        Map<Long, Loss> losses) {

    /**
     * A loss of data in one group.
     *
     * @param token identifies the loss; the change of membership that carries this token ends the recovery
     * @param wasVoter whether a leader has told the member that it is a voter; otherwise it stays a learner after its recovery
     */
    public record Loss(long token, boolean wasVoter) {}

    public Report {
        durable = Map.copyOf(durable);
        losses = Map.copyOf(losses);
    }

    /**
     * Whether the sender has checked that it lost no data in {@code group}. A group that {@code durable} lacks has not started, unless
     * that map is full.
     */
    public boolean votes(long group) {
        return !asks.mayContain(group) && !losses.containsKey(group)
                && (durable.containsKey(group) || durable.size() >= GroupSet.COUNT_MAX);
    }
}
