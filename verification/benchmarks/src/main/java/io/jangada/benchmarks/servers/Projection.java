// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The rates at which a member's threads would saturate on a larger machine, if the CPU time per request stayed the same. etcd's goroutines
 * move between threads, so only the cores limit its projection. Stateless.
 */
final class Projection {
    /** The cores of each member. */
    static final int CORES = 8;
    /** A member has one thread of each of these kinds, on any machine (docs/reference/threads.md). */
    private static final List<String> SINGLE_THREADS = List.of("raft-node", "wal", "apply",
            "server", "watch", "peers");
    /** These pools have one thread per two cores (docs/server/sizing.md). */
    private static final List<String> POOLS = List.of("clients", "short-read", "read");
    /** Runs the serial collector, which stops all other Java threads. */
    private static final String COLLECTOR = "VM Thread";

    /** A part of a member, and the requests per second to the whole cluster that keep it busy. */
    record Limit(String name, double perSecond) {}

    private Projection() {}

    /** The single thread that saturates first, on any member. Empty for etcd. */
    static Optional<Limit> singleThread(Sample sample) {
        return lowest(threads(sample, SINGLE_THREADS, 1));
    }

    /** The thread, the pool or the {@link #CORES} that saturate first. */
    static Optional<Limit> overall(Sample sample) {
        Limit cores = new Limit("cores", CORES * 1e6 / busiestMemberMicros(sample));
        return lowest(Stream.of(Stream.of(cores), singleThread(sample).stream(),
                threads(sample, POOLS, CORES / 2)).flatMap(Function.identity()));
    }

    /** The CPU time per request of the member that uses most. */
    static double busiestMemberMicros(Sample sample) {
        return sample.perAnswer(sample.members().byProcess().stream()
                .mapToLong(ProcessorTime::micros).max().orElseThrow());
    }

    private static Stream<Limit> threads(Sample sample, List<String> kinds, int threadCount) {
        return sample.members().byProcess().stream().flatMap(member -> kinds.stream()
                .filter(kind -> member.micros(kind) > 0)
                .map(kind -> new Limit(kind, 1e6 / sample
                        .perAnswer(member.micros(kind) / threadCount + member.micros(COLLECTOR)))));
    }

    private static Optional<Limit> lowest(Stream<Limit> limits) {
        return limits.min(Comparator.comparingDouble(Limit::perSecond));
    }
}
