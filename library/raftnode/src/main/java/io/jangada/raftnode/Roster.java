// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.raftnode.wire.internal.FieldReader;
import java.util.List;
import java.util.Optional;

/**
 * The members of a group with their addresses. A member sends it on its peer port to a new member
 * that only knows addresses. Immutable.
 *
 * @param clusterId the ID of the cluster
 * @param members all members
 */
public record Roster(long clusterId, List<Member> members) {
    private static final int HEAD_BYTES = Integer.BYTES + Long.BYTES;

    public Roster {
        members = List.copyOf(members);
    }

    /** Decodes a member's answer; empty if the format is unknown. */
    public static Optional<Roster> decode(Bytes answer) {
        FieldReader in = new FieldReader(answer);
        if (answer.size() < HEAD_BYTES || in.int32() != MemberAddresses.ROSTER_MAGIC) {
            return Optional.empty();
        }
        long clusterId = in.int64();
        List<Member> members = MemberAddresses.decode(in.rest());
        return members.isEmpty() ? Optional.empty() : Optional.of(new Roster(clusterId, members));
    }
}
