// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.PeerStats.RoundTrips;
import io.jangada.network.PeerStats.Traffic;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/** The counters of one peer. Thread-safe. */
final class PeerCounters {

    /** Counts messages and their bytes. */
    static final class Counter {
        private final LongAdder messages = new LongAdder();
        private final LongAdder bytes = new LongAdder();

        void count(long messageBytes) {
            messages.increment();
            bytes.add(messageBytes);
        }

        Traffic traffic() {
            return new Traffic(messages.sum(), bytes.sum());
        }
    }

    /** Counts answers to pings by their round-trip times. */
    static final class Pings {
        private final AtomicLongArray counts = new AtomicLongArray(RoundTrips.BOUNDS + 1);
        private final LongAdder nanos = new LongAdder();

        void count(long took) {
            int place = Long.SIZE - Long.numberOfLeadingZeros(
                    Math.max(0, took - 1) / RoundTrips.LEAST_NANOS);
            counts.incrementAndGet(Math.min(place, RoundTrips.BOUNDS));
            nanos.add(took);
        }

        RoundTrips roundTrips() {
            return new RoundTrips(
                    IntStream.range(0, counts.length()).mapToObj(counts::get).toList(),
                    nanos.sum());
        }
    }

    final Pings pings = new Pings();
    final Counter sent = new Counter();
    final Counter dropped = new Counter();
    final Counter received = new Counter();
    final Counter refused = new Counter();
}
