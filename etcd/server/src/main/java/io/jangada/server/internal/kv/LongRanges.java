// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.protobuf.Message;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.turns.ResponseMemory;
import io.jangada.server.internal.turns.ScheduledCall;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The responses that a member sends in parts. Each holds a view, which must close before the store. Thread-safe: a lock is held for moments. */
public final class LongRanges implements AutoCloseable {
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Set<PartedAnswer<?>> open = new LinkedHashSet<>();
    private boolean isClosed;

    /** Sends the response to {@code read}, which has the type of {@code empty}. It takes over the turn in {@code memory}. */
    <T extends Message> void send(ScheduledCall<T> call, LongRead read, ResponseMemory memory,
            T empty) {
        PartedAnswer<T> answer = new PartedAnswer<>(this::ended, call, read, memory,
                empty);
        if (maybeAdd(answer)) {
            answer.begin();
        } else {
            call.fail(EtcdError.STOPPED);
        }
    }

    private synchronized boolean maybeAdd(PartedAnswer<?> answer) {
        return !isClosed && open.add(answer);
    }

    private synchronized void ended(PartedAnswer<?> answer) {
        open.remove(answer);
        notifyAll();
    }

    /** Ends all calls. Clients that have received only a part of an answer see an incomplete message. Blocks until no step runs. */
    @Override
    public synchronized void close() {
        isClosed = true;
        List.copyOf(open).forEach(PartedAnswer::release);
        long endNanos = System.nanoTime() + CLOSE_NANOS;
        try {
            while (!open.isEmpty() && endNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
