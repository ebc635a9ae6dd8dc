// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.Clock;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that a follower answers a read only after the leader has answered a question that the
 * follower asked after the read arrived. An earlier answer may miss entries that were committed in
 * between (Raft thesis 6.4).
 */
final class ReadAnswers {
    private final Clock clock;
    /** For each question, the time at which the follower sent it. */
    private final Map<Bytes, Long> asked = new HashMap<>();
    /** For each member, the time at which it sent its latest answered question. */
    private final Map<Long, Long> answered = new HashMap<>();

    ReadAnswers(Clock clock) {
        this.clock = clock;
    }

    /** {@code message} leaves its sender. */
    void sent(Message message) {
        if (message instanceof Message.ReadIndexRequest one) {
            asked.putIfAbsent(one.context(), clock.nanos());
        }
    }

    /** {@code message} arrives. */
    void arrived(Message message) {
        if (message instanceof Message.ReadIndexResponse one) {
            answered.merge(one.to(), asked.getOrDefault(one.context(), 0L), Math::max);
        }
    }

    /**
     * Whether {@code member} has the answer to a question that it asked after {@code cameNanos}.
     */
    boolean isAnswered(long member, long cameNanos) {
        return answered.getOrDefault(member, -1L) >= cameNanos;
    }
}
