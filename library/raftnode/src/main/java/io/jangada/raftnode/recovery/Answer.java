// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.membership.Electorate;
import java.util.Map;
import java.util.Set;

/**
 * What a peer knows of a member that has sent it a {@link Report}. Immutable.
 *
 * @param known the run of the member that the peer has recorded; {@link Run#NONE} if none
 * @param isAlive whether that is another run than the member's present one, and the peer has heard it just now
 * @param promises for each group that the member asked about, a term and an index that an earlier run had
 * @param voterIn the groups with a loss that the peer leads, and in which the member is a voter
 * @param strangerIn the groups that have begun without the member, as far as the peer knows
 * @param electorates by group, the voters, where the member may not know them yet
 */
public record Answer(Run known, boolean isAlive, Map<Long, EntryId> promises, Set<Long> voterIn,
        Set<Long> strangerIn, Map<Long, Electorate> electorates) {

    /** Electorates in one answer; the member asks again about the other groups. */
    public static final int ELECTORATES_MAX = 100;

    public Answer {
        promises = Map.copyOf(promises);
        voterIn = Set.copyOf(voterIn);
        strangerIn = Set.copyOf(strangerIn);
        electorates = Map.copyOf(electorates);
    }
}
