// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.leader;

import io.jangada.api.membership.Member;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.leader.LeaderAnswer.Again;
import io.jangada.server.internal.leader.LeaderAnswer.Changed;
import io.jangada.server.internal.leader.LeaderAnswer.Failed;
import io.jangada.server.internal.leader.LeaderAnswer.Time;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;

/** Encodes a {@link LeaderAnswer}: one byte for the outcome, and then its value. */
final class LeaderAnswers {

    private static final int AGAIN = 1;
    private static final int NO_LEASE = 2;
    private static final int TIME = 3;
    private static final int FAILED = 4;
    private static final int CHANGED = 5;

    private LeaderAnswers() {}

    static Bytes encode(LeaderAnswer answer) {
        return write(answer, new FieldWriter()).toBytes();
    }

    private static FieldWriter write(LeaderAnswer answer, FieldWriter out) {
        return switch (answer) {
            case Again _ -> out.int8(AGAIN);
            case Time(OptionalLong amount) when amount.isEmpty() -> out.int8(NO_LEASE);
            case Time(OptionalLong amount) -> out.int8(TIME).int64(amount.getAsLong());
            case Failed(EtcdError error) -> out.int8(FAILED).bytes(Bytes.utf8(text(error)));
            case Changed(List<Member> members) -> out.int8(CHANGED).bytes(delimited(members));
        };
    }

    /** An unreadable answer counts as a timeout: the leader may have acted. */
    static LeaderAnswer decode(Bytes bytes) {
        FieldReader in = new FieldReader(bytes);
        try {
            return switch (in.int8()) {
                case AGAIN -> new Again();
                case NO_LEASE -> new Time(OptionalLong.empty());
                case TIME -> new Time(OptionalLong.of(in.int64()));
                case FAILED -> new Failed(error(in.rest().toUtf8()));
                case CHANGED -> new Changed(members(in.rest()));
                default -> new Failed(EtcdError.TIMEOUT);
            };
        } catch (MalformedFieldException | IOException _) {
            return new Failed(EtcdError.TIMEOUT);
        }
    }

    private static Bytes delimited(List<Member> members) {
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        try {
            for (Member member : members) {
                member.writeDelimitedTo(target);
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return Bytes.wrap(target.toByteArray());
    }

    private static List<Member> members(Bytes delimited) throws IOException {
        ByteArrayInputStream in = new ByteArrayInputStream(delimited.toByteArray());
        List<Member> members = new ArrayList<>();
        while (in.available() > 0) {
            members.add(Member.parseDelimitedFrom(in));
        }
        return members;
    }

    /* Errors are sent as their texts: these are etcd's, and so never change. */
    private static EtcdError error(String text) {
        return Arrays.stream(EtcdError.values()).filter(one -> text(one).equals(text)).findFirst()
                .orElse(EtcdError.TIMEOUT);
    }

    private static String text(EtcdError error) {
        return Objects.toString(error.status().getDescription(), "");
    }
}
