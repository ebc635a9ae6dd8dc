// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.leader;

import io.jangada.raft.model.Bytes;
import io.jangada.server.cluster.ClusterChange;
import io.jangada.server.internal.protocol.ServerQuestion;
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
        return LeaderQuestions.toWire(this).encode();
    }

    /** Decodes a question; empty if this version does not know its type. */
    static Optional<LeaderQuestion> decode(Bytes bytes) {
        return ServerQuestion.decode(bytes)
                .orElse(null) instanceof ServerQuestion.ForLeader question
                        ? LeaderQuestions.fromWire(question)
                        : Optional.empty();
    }
}
