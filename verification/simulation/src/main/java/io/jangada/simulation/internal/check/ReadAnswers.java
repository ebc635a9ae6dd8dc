// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.Clock;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that a follower serves a read only with a read index that it requested after the read
 * arrived. An earlier answer may miss entries that were committed in between (Raft thesis 6.4).
 */
final class ReadAnswers {
    private final Clock clock;
    /** For each read-index request, the time at which the follower sent it. */
    private final Map<Bytes, Long> asked = new HashMap<>();
    /** For each member, the time at which it sent its latest answered read-index request. */
    private final Map<Long, Long> answered = new HashMap<>();

    ReadAnswers(Clock clock) {
        this.clock = clock;
    }

    /** Records the time of {@code message} if it requests a read index. */
    void sent(Message message) {
        if (message instanceof Message.ReadIndexRequest one) {
            asked.putIfAbsent(one.context(), clock.nanos());
        }
    }

    /** Records {@code message} if it answers a read-index request. */
    void arrived(Message message) {
        if (message instanceof Message.ReadIndexResponse one) {
            answered.merge(one.to(), asked.getOrDefault(one.context(), 0L), Math::max);
        }
    }

    /**
     * Whether {@code member} has the answer to a read-index request that it sent after
     * {@code cameNanos}.
     */
    boolean isAnswered(long member, long cameNanos) {
        return answered.getOrDefault(member, -1L) >= cameNanos;
    }
}
