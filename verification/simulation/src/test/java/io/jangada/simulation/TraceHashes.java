// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.simulation.internal.servers.ServerRun;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.LongStream;

/** Prints the hash of each run's trace, so that a test can compare the runs of two processes. */
final class TraceHashes {
    private static final Duration SPAN = Duration.ofSeconds(10);

    private TraceHashes() {}

    public static void main(String[] args) {
        lines(Integer.parseInt(args[0])).forEach(System.out::println);
    }

    /** Runs the seeds from 1 to {@code seeds} and one of whole servers, and returns a line for each. */
    static List<String> lines(int seeds) {
        return LongStream
                .concat(LongStream.rangeClosed(1, seeds), LongStream.of(ServerRun.ALONE_SEED))
                .mapToObj(seed -> {
                    Verdict verdict = Simulation
                            .run(Scenario.of(seed, EnumSet.allOf(Fault.class), SPAN));
                    return "%d %016x %s".formatted(seed, verdict.traceHash(),
                            verdict.getClass().getSimpleName());
                }).toList();
    }
}
