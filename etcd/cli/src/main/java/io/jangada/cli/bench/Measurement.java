// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.bench;

import io.grpc.Status;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * The results within the measured window of a run. Thread-safe: it uses a thread-safe recorder and
 * adders. The main thread writes the window's limits, and the event loops read them.
 */
final class Measurement {
    private static final long LATENCY_MICROS_MAX = 600_000_000;
    private static final int DIGITS = 3;

    private final CountedBy countedBy;
    private final Recorder latencyMicros = new Recorder(1, LATENCY_MICROS_MAX, DIGITS);
    private final Map<Status.Code, LongAdder> errors = new ConcurrentHashMap<>();
    private volatile Window window = new Window(Long.MAX_VALUE, Long.MAX_VALUE);

    /** The moment of a request that must be within the window, so that the request counts. */
    enum CountedBy {
        /**
         * The end, for a closed loop: the requests that end within the window give the throughput.
         */
        COMPLETION,
        /**
         * The begin, for an open loop: every request that was due within the window counts, however
         * late its answer is.
         */
        START
    }

    private record Window(long startNanos, long endNanos) {
        boolean contains(long nanos) {
            return nanos >= startNanos && nanos < endNanos;
        }
    }

    Measurement(CountedBy countedBy) {
        this.countedBy = countedBy;
    }

    void open(long startNanos, long endNanos) {
        window = new Window(startNanos, endNanos);
    }

    /** Adds a finished request. */
    void completed(long startNanos, long endNanos, Status status) {
        long counted = countedBy == CountedBy.START ? startNanos : endNanos;
        if (!window.contains(counted)) {
            return;
        }
        if (!status.isOk()) {
            errors.computeIfAbsent(status.getCode(), _ -> new LongAdder()).increment();
            return;
        }
        long micros = (endNanos - startNanos + 999) / 1000;
        latencyMicros.recordValue(Math.clamp(micros, 1, LATENCY_MICROS_MAX));
    }

    /** The latencies of the successful requests, in microseconds. Call this once, at the end. */
    Histogram latencyMicros() {
        return latencyMicros.getIntervalHistogram();
    }

    /** The number of failed requests by gRPC status. */
    Map<String, Long> errors() {
        Map<String, Long> counts = new TreeMap<>();
        errors.forEach((code, count) -> counts.put(code.name(), count.sum()));
        return counts;
    }
}
