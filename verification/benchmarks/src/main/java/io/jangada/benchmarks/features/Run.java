// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import io.jangada.benchmarks.servers.Meter;
import io.jangada.benchmarks.servers.ProcessorTime;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import org.HdrHistogram.Histogram;

/**
 * One measured run of a row on one cluster. Nobody changes it.
 *
 * @param members the CPU time of the running members
 * @param startedMicros the CPU time of the commands or the member that the run has started
 */
record Run(Histogram latencyMicros, ProcessorTime members, long startedMicros) {

    static Run measure(Site site, Work work, Duration span)
            throws IOException, InterruptedException {
        try (Closeable _ = () -> finish(work)) {
            if (!work.before().equals(Work.Step.NONE)) {
                work.before().run();
                site.awaitRest();
            }
            long exitedMicros = Tools.exitedMicros();
            Meter meter = new Meter(site.cluster().processes());
            Histogram latencyMicros = Clients.run(site, work, span);
            return new Run(latencyMicros, meter.atRest(), Tools.exitedMicros() - exitedMicros);
        }
    }

    private static void finish(Work work) throws IOException {
        try {
            work.after().run();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException(interrupted);
        }
    }

    /** The CPU time of an operation. */
    double cpuMicros() {
        return memberMicros() + (double) startedMicros / latencyMicros.getTotalCount();
    }

    /** The running members' part of {@link #cpuMicros}. It leaves out JIT compilation, which would end after a longer warm-up. */
    double memberMicros() {
        return (double) (members.micros() - members.compilerMicros())
                / latencyMicros.getTotalCount();
    }

    double millis(double percentile) {
        return latencyMicros.getValueAtPercentile(percentile) / 1e3;
    }
}
