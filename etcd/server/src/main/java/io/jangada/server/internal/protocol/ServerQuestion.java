// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.protocol;

import com.google.protobuf.InvalidProtocolBufferException;
import io.jangada.api.membership.Member;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import io.jangada.raftnode.wire.internal.MessageTable;
import io.jangada.raftnode.wire.internal.MessageTable.Kind;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The body of a question that one server asks another with {@code RaftHost.ask}. The server is an application of the library, which knows
 * nothing of leases or the console. So these bodies are no kinds of the library's {@code PeerMessage}, but they follow its rules. Immutable.
 *
 * <p>To add a question, add a record and its row in {@link Tags}, and a case in {@link ServerQuestionHandler}. An older server does not
 * answer it.
 */
public sealed interface ServerQuestion {
    /** The tag of each kind. */
    final class Tags {

        public static final MessageTable<ServerQuestion> TABLE = new MessageTable<>(Set.of(),
                List.of(
                        new Kind<>(1, RenewLease.class, in -> new RenewLease(in.int64())),
                        new Kind<>(2, LeaseTimeLeft.class, in -> new LeaseTimeLeft(in.int64())),
                        new Kind<>(3, RemoveMember.class, in -> new RemoveMember(in.int64())),
                        new Kind<>(4, PromoteMember.class, in -> new PromoteMember(in.int64())),
                        new Kind<>(5, AddMember.class, in -> new AddMember(readMember(in))),
                        new Kind<>(6, UpdateMember.class,
                                in -> new UpdateMember(readMember(in))),
                        new Kind<>(64, TraceSteps.class, TraceSteps::read),
                        new Kind<>(67, Figures.class, _ -> new Figures()),
                        new Kind<>(69, ElectionSteps.class, _ -> new ElectionSteps()),
                        new Kind<>(70, TryConnections.class, _ -> new TryConnections())));

        private Tags() {}
    }

    /** Decodes a question; empty if its tag is unknown or a field is malformed. */
    static Optional<ServerQuestion> decode(Bytes bytes) {
        return Tags.TABLE.decode(bytes);
    }

    /** The tag and the fields. */
    default Bytes encode() {
        return Tags.TABLE.encode(this, this::write);
    }

    /** Writes the fields, without the tag. */
    void write(FieldWriter out);

    /**
     * A question that only the leader can answer, with a {@code LeaderAnswer} (etcd: LeaseRenew and LeaseTimeToLive, which also go to the
     * leader's peer port). The asking member has already checked the client's permissions.
     */
    sealed interface ForLeader extends ServerQuestion {}

    /** Forwards {@code LeaseKeepAlive} to the leader. The answer is the TTL in seconds. */
    record RenewLease(long lease) implements ForLeader {
        @Override
        public void write(FieldWriter out) {
            out.int64(lease);
        }
    }

    /** Forwards {@code LeaseTimeToLive} to the leader. The answer is in nanoseconds. */
    record LeaseTimeLeft(long lease) implements ForLeader {
        @Override
        public void write(FieldWriter out) {
            out.int64(lease);
        }
    }

    /** Forwards {@code MemberRemove} to the leader. */
    record RemoveMember(long id) implements ForLeader {
        @Override
        public void write(FieldWriter out) {
            out.int64(id);
        }
    }

    /** Forwards {@code MemberPromote} to the leader. */
    record PromoteMember(long id) implements ForLeader {
        @Override
        public void write(FieldWriter out) {
            out.int64(id);
        }
    }

    /** Forwards {@code MemberAdd} to the leader. */
    record AddMember(Member member) implements ForLeader {
        @Override
        public void write(FieldWriter out) {
            out.bytes(Bytes.wrap(member.toByteArray()));
        }
    }

    /** Forwards {@code MemberUpdate} to the leader. */
    record UpdateMember(Member member) implements ForLeader {
        @Override
        public void write(FieldWriter out) {
            out.bytes(Bytes.wrap(member.toByteArray()));
        }
    }

    /**
     * Asks a peer which steps it recorded for a traced request.
     *
     * <p>{@link PeerSteps} encodes the answer. Add no field: a member of version 2 would not answer.
     *
     * @param isRead whether the request is a read; otherwise it is a proposal
     * @param at the number of the read, or the index of the entry
     * @param ageNanos the time since the request arrived at the sender
     */
    record TraceSteps(boolean isRead, long at, long ageNanos) implements ServerQuestion {
        @Override
        public void write(FieldWriter out) {
            out.flag(isRead).int64(at).int64(ageNanos);
        }

        private static TraceSteps read(FieldReader in) {
            return new TraceSteps(in.flag(), in.int64(), in.int64());
        }
    }

    /**
     * Asks a peer for the statistics that the console displays.
     *
     * <p>The answer is a JSON object. Add no field: a member of version 2 would not answer.
     */
    record Figures() implements ServerQuestion {
        @Override
        public void write(FieldWriter out) {}
    }

    /**
     * Asks a voter which steps it recorded in recent elections.
     *
     * <p>The answer is a JSON array of {@code ElectionStep}s.
     */
    record ElectionSteps() implements ServerQuestion {
        @Override
        public void write(FieldWriter out) {}
    }

    /**
     * Asks a peer to open test connections, because the sender's TLS setup has changed.
     *
     * <p>The answer is empty, and does not wait for the connections.
     */
    record TryConnections() implements ServerQuestion {
        @Override
        public void write(FieldWriter out) {}
    }

    private static Member readMember(FieldReader in) {
        try {
            return Member.parseFrom(in.rest().asByteBuffer());
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedFieldException(
                    "a peer sent a malformed member record, which is not valid protobuf", e);
        }
    }
}
