// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import java.util.Locale;

/**
 * One measured stretch of load. Nobody changes it.
 *
 * @param members the processor time of all members
 * @param generator the processor time of this process
 * @param memory the memory of all members at the end
 */
record Sample(Tally tally, ProcessorTime members, ProcessorTime generator, Memory memory) {

    /** Whether the compilers of the members and of the generator were nearly idle. */
    boolean isWarm() {
        return members.micros(ProcessorTime.COMPILERS)
                + generator.micros(ProcessorTime.COMPILERS) < ProcessorTime.COMPILING_SHARE
                        * (members.micros() + generator.micros());
    }

    double perSecond() {
        return tally.answers() / tally.seconds();
    }

    double millis(double percentile) {
        return tally.latencyMicros().getValueAtPercentile(percentile) / 1e3;
    }

    /** Without requests, the result is per second. */
    double perAnswer(long micros) {
        return micros / (tally.isIdle() ? tally.seconds() : Math.max(1, tally.answers()));
    }

    double microsPerAnswer() {
        return perAnswer(members.micros());
    }

    /** One line, with the names that {@code jangada bench --json} uses. */
    String json(String workload) {
        return String.format(Locale.ROOT,
                "{\"workload\":\"%s\",\"seconds\":%.3f,\"completed\":%d,\"per_second\":%.1f,\"p50_ms\":%.3f,"
                        + "\"p99_ms\":%.3f,\"errors\":{\"all\":%d},\"server_cpu_us_per_op\":%.2f,\"server_rss_mib\":%.1f,"
                        + "\"generator_cpu_us_per_op\":%.2f}",
                workload, tally.seconds(), tally.answers(), perSecond(), millis(50), millis(99),
                tally.errors(), microsPerAnswer(), memory.residentMib(),
                perAnswer(generator.micros()));
    }
}
