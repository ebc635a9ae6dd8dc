// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.trace;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.TraceStep;
import io.jangada.raftnode.TraceStep.Kind;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A question to another member for the steps that it recorded of a request. The first byte marks this question; other questions to the leader
 * begin with smaller numbers. A member of an older version does not answer. Immutable.
 *
 * @param isRead whether the request is a read; otherwise it is a proposal
 * @param at the index of the entry, or the number of the read
 * @param ageNanos the time since the request arrived
 */
record PeerSteps(boolean isRead, long at, long ageNanos) {

    private static final byte CODE = 64;
    private static final int QUESTION_BYTES = 2 + 2 * Long.BYTES;
    private static final int STEP_BYTES_MIN = 2 + 3 * Long.BYTES;
    /** The kinds of steps that the answer may contain. A kind's position in this list is its code. */
    private static final List<Kind> KINDS = List.of(Kind.FORWARDED, Kind.APPENDED, Kind.SENT,
            Kind.WRITTEN, Kind.FORCED, Kind.ACKNOWLEDGED, Kind.COMMITTED, Kind.READ_ASKED,
            Kind.READ_TAKEN, Kind.READ_CONFIRMED, Kind.READ_INDEX_KNOWN, Kind.APPLYING,
            Kind.APPLIED);

    Bytes encode() {
        return Bytes.copyOf(ByteBuffer.allocate(QUESTION_BYTES).put(CODE)
                .put((byte) (isRead ? 1 : 0)).putLong(at).putLong(ageNanos).flip());
    }

    /** Decodes a question. Empty if {@code bytes} is another kind of question. */
    static Optional<PeerSteps> decode(Bytes bytes) {
        if (bytes.size() != QUESTION_BYTES || bytes.at(0) != CODE) {
            return Optional.empty();
        }
        return Optional.of(new PeerSteps(bytes.at(1) == 1, bytes.longAt(2),
                bytes.longAt(2 + Long.BYTES)));
    }

    /**
     * The answer to the member {@code from}, at the time {@code nowNanos}. It includes older steps, because the question itself may have
     * taken up to {@link Timelines#PATIENCE}.
     */
    Bytes answer(RaftNode<?> node, long from, long nowNanos) {
        long since = nowNanos - ageNanos - Timelines.PATIENCE.toNanos();
        List<TraceStep> steps = isRead
                ? node.traceReadOf(from, at, since)
                : node.traceEntry(at, since);
        return encode(steps);
    }

    private static Bytes encode(List<TraceStep> steps) {
        ByteBuffer target = ByteBuffer.allocate(RaftHost.QUESTION_BYTES_MAX);
        for (TraceStep step : steps) {
            byte[] thread = step.thread().getBytes(StandardCharsets.UTF_8);
            int length = Math.min(thread.length, Byte.MAX_VALUE);
            if (target.remaining() < STEP_BYTES_MIN + length) {
                break;
            }
            target.put((byte) KINDS.indexOf(step.kind())).putLong(step.member()).putLong(step.at())
                    .putLong(step.nanos()).put((byte) length).put(thread, 0, length);
        }
        return Bytes.copyOf(target.flip());
    }

    /**
     * Decodes the steps in {@code answer}. Their times are those of the other member's clock. Kinds that this version does not know are left out.
     */
    static List<TraceStep> steps(Bytes answer) {
        ByteBuffer source = answer.asByteBuffer();
        List<TraceStep> steps = new ArrayList<>();
        try {
            while (source.hasRemaining()) {
                int kind = source.get();
                long member = source.getLong();
                long at = source.getLong();
                long nanos = source.getLong();
                byte[] thread = new byte[Math.max(0, source.get())];
                source.get(thread);
                if (kind >= 0 && kind < KINDS.size()) {
                    steps.add(new TraceStep(KINDS.get(kind), member, at,
                            new String(thread, StandardCharsets.UTF_8), nanos));
                }
            }
        } catch (BufferUnderflowException cut) {
            return steps;
        }
        return steps;
    }
}
