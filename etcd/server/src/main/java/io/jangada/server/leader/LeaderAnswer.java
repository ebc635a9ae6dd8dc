// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.leader;

import io.jangada.api.membership.Member;
import io.jangada.raft.model.Bytes;
import io.jangada.server.error.EtcdError;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;

/** The answer to a {@link LeaderQuestion}. Immutable. */
public sealed interface LeaderAnswer {
    /** The remaining time or the TTL of a lease; empty if the lease does not exist. */
    record Time(OptionalLong amount) implements LeaderAnswer {}

    /**
     * The change of membership is complete.
     *
     * @param members after the change
     */
    record Changed(List<Member> members) implements LeaderAnswer {
        public Changed {
            members = List.copyOf(members);
        }
    }

    /** The question was refused, or its outcome is unknown: {@code error} says which. */
    record Failed(EtcdError error) implements LeaderAnswer {}

    /** Nothing was done: the asked member does not lead, or cannot answer yet. Ask again. */
    record Again() implements LeaderAnswer {}

    /** The encoded answer: one byte for its type, then the content. */
    default Bytes encode() {
        return switch (this) {
            case Again ignored -> Bytes.wrap(new byte[]{1});
            case Time(OptionalLong amount) when amount.isEmpty() -> Bytes.wrap(new byte[]{2});
            case Time(OptionalLong amount) -> Bytes.copyOf(ByteBuffer.allocate(1 + Long.BYTES)
                    .put((byte) 3).putLong(amount.getAsLong()).flip());
            case Failed(EtcdError error) -> {
                byte[] text = text(error).getBytes(StandardCharsets.UTF_8);
                yield Bytes.copyOf(
                        ByteBuffer.allocate(1 + text.length).put((byte) 4).put(text).flip());
            }
            case Changed(List<Member> members) -> encoded(members);
        };
    }

    private static Bytes encoded(List<Member> members) {
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        target.write(5);
        try {
            for (Member member : members) {
                member.writeDelimitedTo(target);
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return Bytes.wrap(target.toByteArray());
    }

    /** Decodes an answer. If this version does not know its type, the outcome is unknown. */
    static LeaderAnswer decode(Bytes bytes) {
        ByteBuffer source = bytes.asByteBuffer();
        try {
            return switch (source.get()) {
                case 1 -> new Again();
                case 2 -> new Time(OptionalLong.empty());
                case 3 -> new Time(OptionalLong.of(source.getLong()));
                case 4 -> new Failed(error(StandardCharsets.UTF_8.decode(source).toString()));
                case 5 -> new Changed(members(source));
                default -> new Failed(EtcdError.TIMEOUT);
            };
        } catch (BufferUnderflowException | IOException malformed) {
            return new Failed(EtcdError.TIMEOUT);
        }
    }

    private static List<Member> members(ByteBuffer source) throws IOException {
        byte[] rest = new byte[source.remaining()];
        source.get(rest);
        ByteArrayInputStream in = new ByteArrayInputStream(rest);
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
