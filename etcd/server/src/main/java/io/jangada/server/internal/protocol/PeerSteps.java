// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.protocol;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.TraceStep;
import io.jangada.raftnode.TraceStep.Kind;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Answers {@link ServerQuestion.TraceSteps} with the steps that {@code node} has recorded, and decodes such answers. Thread-safe. */
public record PeerSteps(RaftNode<?> node, Clock clock) {

    /** How long the asking member waits for the answer. */
    public static final Duration PATIENCE = Duration.ofMillis(500);
    private static final int STEP_BYTES_MIN = 2 + 3 * Long.BYTES;
    /** The kinds of steps that the answer may contain. A kind's position in this list is its code. */
    private static final List<Kind> KINDS = List.of(Kind.FORWARDED, Kind.APPENDED, Kind.SENT,
            Kind.WRITTEN, Kind.FORCED, Kind.ACKNOWLEDGED, Kind.COMMITTED, Kind.READ_ASKED,
            Kind.READ_TAKEN, Kind.READ_CONFIRMED, Kind.READ_INDEX_KNOWN, Kind.APPLYING,
            Kind.APPLIED);

    /** The answer to the member {@code from}. It includes older steps, because the question may have taken up to {@link #PATIENCE}. */
    public Bytes answer(long from, ServerQuestion.TraceSteps question) {
        long since = clock.nanos() - question.ageNanos() - PATIENCE.toNanos();
        return encode(question.isRead()
                ? node.traceReadOf(from, question.at(), since)
                : node.traceEntry(question.at(), since));
    }

    /** Encodes as many of {@code steps} as fit into an answer. */
    static Bytes encode(List<TraceStep> steps) {
        FieldWriter out = new FieldWriter();
        for (TraceStep step : steps) {
            Bytes thread = Bytes.utf8(step.thread());
            int length = Math.min(thread.size(), Byte.MAX_VALUE);
            if (out.size() + STEP_BYTES_MIN + length > RaftHost.QUESTION_BYTES_MAX) {
                break;
            }
            out.int8(KINDS.indexOf(step.kind())).int64(step.member()).int64(step.at())
                    .int64(step.nanos()).int8(length).bytes(thread.slice(0, length));
        }
        return out.toBytes();
    }

    /** Decodes the complete steps of known kinds in {@code answer}. Their times are by the other member's clock. */
    public static List<TraceStep> decode(Bytes answer) {
        FieldReader in = new FieldReader(answer);
        List<TraceStep> steps = new ArrayList<>();
        try {
            while (in.hasMore()) {
                int kind = in.int8();
                long member = in.int64();
                long at = in.int64();
                long nanos = in.int64();
                String thread = in.bytes(in.int8()).toUtf8();
                if (kind < KINDS.size()) {
                    steps.add(new TraceStep(KINDS.get(kind), member, at, thread, nanos));
                }
            }
        } catch (MalformedFieldException _) {
            return steps;
        }
        return steps;
    }
}
