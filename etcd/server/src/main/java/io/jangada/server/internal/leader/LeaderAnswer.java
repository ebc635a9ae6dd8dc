// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.leader;

import io.jangada.api.membership.Member;
import io.jangada.raft.model.Bytes;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.protocol.ServerQuestion;
import java.util.List;
import java.util.OptionalLong;

/** The answer to a {@link ServerQuestion.ForLeader}. Immutable. */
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
        return LeaderAnswers.encode(this);
    }

    /** Decodes an answer. If this version does not know its type, the outcome is unknown. */
    static LeaderAnswer decode(Bytes bytes) {
        return LeaderAnswers.decode(bytes);
    }
}
