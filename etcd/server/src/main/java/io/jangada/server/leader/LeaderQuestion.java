// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.leader;

import com.google.protobuf.InvalidProtocolBufferException;
import io.jangada.api.membership.Member;
import io.jangada.api.membership.RaftAttributes;
import io.jangada.raft.model.Bytes;
import io.jangada.server.apply.RequestRejected;
import io.jangada.server.cluster.ClusterChange;
import io.jangada.server.cluster.PeerUrls;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A question that only the leader can answer (etcd: LeaseRenew and LeaseTimeToLive, which also go to the leader's peer port). The asking
 * member has already checked the client's permissions. Immutable.
 */
public sealed interface LeaderQuestion {
    /** Renews {@code lease}. The answer is its TTL in seconds. */
    record Renew(long lease) implements LeaderQuestion {}

    /** Asks for the remaining time of {@code lease}. The answer is in nanoseconds. */
    record Remaining(long lease) implements LeaderQuestion {}

    /** Changes the membership. The answer has the members after the change. */
    record Change(ClusterChange change) implements LeaderQuestion {}

    /** The encoded question: one byte for its type, then an ID or a member. */
    default Bytes encode() {
        return switch (this) {
            case Renew(long lease) -> encoded(1, lease);
            case Remaining(long lease) -> encoded(2, lease);
            case Change(ClusterChange.Remove(long id)) -> encoded(3, id);
            case Change(ClusterChange.Promote(long id)) -> encoded(4, id);
            case Change(ClusterChange.Add(long id, PeerUrls urls, boolean isLearner)) ->
                encoded(5, id, urls, isLearner);
            case Change(ClusterChange.Update(long id, PeerUrls urls)) ->
                encoded(6, id, urls, false);
        };
    }

    private static Bytes encoded(int kind, long id) {
        return Bytes.copyOf(
                ByteBuffer.allocate(1 + Long.BYTES).put((byte) kind).putLong(id).flip());
    }

    private static Bytes encoded(int kind, long id, PeerUrls urls, boolean isLearner) {
        byte[] member = Member.newBuilder().setID(id)
                .setRaftAttributes(RaftAttributes.newBuilder().addAllPeerUrls(urls.texts())
                        .setIsLearner(isLearner))
                .build().toByteArray();
        return Bytes.copyOf(
                ByteBuffer.allocate(1 + member.length).put((byte) kind).put(member).flip());
    }

    /** Decodes a question; empty if this version does not know its type. */
    static Optional<LeaderQuestion> decode(Bytes bytes) {
        ByteBuffer source = bytes.asByteBuffer();
        try {
            return switch (source.get()) {
                case 1 -> Optional.of(new Renew(source.getLong()));
                case 2 -> Optional.of(new Remaining(source.getLong()));
                case 3 -> Optional.of(new Change(new ClusterChange.Remove(source.getLong())));
                case 4 -> Optional.of(new Change(new ClusterChange.Promote(source.getLong())));
                case 5 -> {
                    Member member = Member.parseFrom(source);
                    yield Optional.of(new Change(new ClusterChange.Add(member.getID(),
                            urls(member), member.getRaftAttributes().getIsLearner())));
                }
                case 6 -> {
                    Member member = Member.parseFrom(source);
                    yield Optional.of(new Change(
                            new ClusterChange.Update(member.getID(), urls(member))));
                }
                default -> Optional.empty();
            };
        } catch (BufferUnderflowException | InvalidProtocolBufferException
                | RequestRejected malformed) {
            return Optional.empty();
        }
    }

    private static PeerUrls urls(Member member) {
        return PeerUrls.parse(member.getRaftAttributes().getPeerUrlsList());
    }
}
