// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.network;

import io.jangada.network.codec.MessageCodec;
import io.jangada.raft.model.Message;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.seed.Chance;
import java.util.Optional;

/**
 * The bandwidth and the buffer of one connection. Messages leave one after the other, and each
 * takes time in proportion to its size. Belongs to the thread of the run.
 */
public final class Bandwidth {
    private static final long SECOND_NANOS = 1_000_000_000;

    private final Limits limits;
    /** The time at which the last message in the buffer will have left. */
    private long emptyNanos;

    /**
     * The limits of all connections of a run.
     *
     * @param bytesPerSecond the bandwidth in each direction
     * @param bufferBytes the capacity of the buffer; an empty buffer accepts a message of any size
     */
    public record Limits(long bytesPerSecond, long bufferBytes) {
        /**
         * Returns limits for one seed in five; the other seeds have unlimited links. On the
         * narrowest links, the largest command takes half a second.
         */
        public static Optional<Limits> of(long seed) {
            Chance chance = Chance.of(seed, "bandwidth");
            return chance.once(5)
                    ? Optional.of(new Limits(1L << chance.between(12, 17),
                            1L << chance.between(12, 16)))
                    : Optional.empty();
        }
    }

    Bandwidth(Limits limits) {
        this.limits = limits;
    }

    /** Whether messages of {@code kind} wait in the buffer. The other kinds bypass it. */
    static boolean limits(RarePoints.Kind kind) {
        return switch (kind) {
            case APPEND, APPEND_ANSWER, REJECT, PROPOSAL, READ, SNAPSHOT -> true;
            case HEARTBEAT, HEARTBEAT_ANSWER, VOTE, PRE_VOTE, HAND_OVER, NOTE -> false;
        };
    }

    /** Puts {@code message} into the buffer. Returns false if the buffer has no room for it. */
    boolean offer(Message message, long nowNanos) {
        long waitsNanos = waitNanos(nowNanos);
        long takesNanos = nanos(MessageCodec.encodedBytes(message));
        if (waitsNanos > 0 && waitsNanos + takesNanos > nanos(limits.bufferBytes())) {
            return false;
        }
        emptyNanos = nowNanos + waitsNanos + takesNanos;
        return true;
    }

    /** The time until the last message in the buffer has left. */
    long waitNanos(long nowNanos) {
        return Math.max(0, emptyNanos - nowNanos);
    }

    /** The size of the messages that have not left yet. */
    long queuedBytes(long nowNanos) {
        return waitNanos(nowNanos) * limits.bytesPerSecond() / SECOND_NANOS;
    }

    private long nanos(long bytes) {
        return bytes * SECOND_NANOS / limits.bytesPerSecond();
    }
}
