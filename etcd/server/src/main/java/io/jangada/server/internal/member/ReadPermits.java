// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.member;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.ReadResult;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.trace.RequestTrace.Way;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs linearizable reads when the Raft group permits them, and counts slow and refused permits. Thread-safe; no method blocks. */
final class ReadPermits {
    /** A read that waits longer is counted as slow; etcd asks again after this time. */
    private static final long SLOW_READ_NANOS = Duration.ofMillis(500).toNanos();

    private final RaftNode<?> node;
    private final Clock clock;
    private final RequestTracer tracer;
    private final LongAdder refusals = new LongAdder();
    private final LongAdder slow = new LongAdder();

    ReadPermits(RaftNode<?> node, Clock clock, RequestTracer tracer) {
        this.node = node;
        this.clock = clock;
        this.tracer = tracer;
    }

    /** Asks the group for a permit, and then runs {@code read} or {@code failed}. Without a {@code reader}, the apply loop runs the read. */
    void whenPermitted(RequestContext call, @Nullable Executor reader, Runnable read,
            Consumer<EtcdError> failed) {
        long begunNanos = clock.nanos();
        tracer.begin(call.permit().caller(), call.timing(), Way.READ, begunNanos);
        var permit = reader == null ? node.readIndex() : node.readIndex(reader);
        var _ = permit.whenComplete((result, failure) -> {
            if (clock.nanos() - begunNanos > SLOW_READ_NANOS) {
                slow.increment();
            }
            if (failure != null) {
                failed.accept(EtcdError.STOPPED);
                return;
            }
            tracer.end(call.permit().caller(), call.timing(), Way.READ, begunNanos,
                    result instanceof ReadResult.Ready(long index) ? index : 0);
            finish(result, read, failed);
        });
    }

    private void finish(ReadResult result, Runnable read, Consumer<EtcdError> failed) {
        switch (result) {
            case ReadResult.Ready _ -> read.run();
            case ReadResult.Refused refused -> {
                refusals.increment();
                failed.accept(GroupErrors.refused(refused.reason()));
            }
        }
    }

    long refusedCount() {
        return refusals.sum();
    }

    long slowCount() {
        return slow.sum();
    }
}
