// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.membership.MemberAddresses;
import java.nio.ByteBuffer;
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
    private static final int MAGIC = 0x4a524f01;
    private static final int HEAD_BYTES = Integer.BYTES + Long.BYTES;

    public Roster {
        members = List.copyOf(members);
    }

    /**
     * Encodes a magic number with the format's version, the cluster ID, and the members' addresses.
     */
    Bytes encode() {
        Bytes addresses = MemberAddresses.encode(members);
        ByteBuffer target = ByteBuffer.allocate(HEAD_BYTES + addresses.size()).putInt(MAGIC)
                .putLong(clusterId);
        addresses.copyTo(target);
        return Bytes.copyOf(target.flip());
    }

    /** Decodes a member's answer; empty if the format is unknown. */
    public static Optional<Roster> decode(Bytes answer) {
        ByteBuffer source = answer.asByteBuffer();
        if (source.remaining() < HEAD_BYTES || source.getInt() != MAGIC) {
            return Optional.empty();
        }
        long clusterId = source.getLong();
        List<Member> members = MemberAddresses.decode(Bytes.copyOf(source));
        return members.isEmpty() ? Optional.empty() : Optional.of(new Roster(clusterId, members));
    }
}
