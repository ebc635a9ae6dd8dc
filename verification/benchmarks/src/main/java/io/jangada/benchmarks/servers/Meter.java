// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Measures what the members of one cluster use, from its creation on. Main thread. */
final class Meter {
    /** A cluster rests below this share of a processor. */
    private static final double RESTING_SHARE = 0.15;
    private static final Duration REST_STEP = Duration.ofMillis(200);
    private static final int REST_STEPS_MAX = 150;

    private final List<ProcessHandle> members;
    private final ProcessorTime before;
    private final ProcessorTime generatorBefore = generator();

    Meter(List<ProcessHandle> members) throws IOException {
        this.members = members;
        before = ProcessorTime.of(members);
    }

    /** Waits for the work that the members have put off, such as merges and compactions. It belongs to the load that caused it. */
    void awaitRest() throws IOException, InterruptedException {
        int steps = 1;
        while (during(REST_STEP).micros() > RESTING_SHARE * TimeUnit.MICROSECONDS.convert(REST_STEP)
                && steps < REST_STEPS_MAX) {
            steps++;
        }
    }

    private ProcessorTime during(Duration time) throws IOException, InterruptedException {
        ProcessorTime start = ProcessorTime.of(members);
        Thread.sleep(time);
        return ProcessorTime.of(members).since(start);
    }

    /** What the members have used so far, for the load of {@code tally}. */
    Sample sample(Tally tally) throws IOException {
        long residentKib = 0;
        for (ProcessHandle member : members) {
            residentKib += Files.readAllLines(Path.of("/proc/" + member.pid() + "/status")).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", ""))).sum();
        }
        return new Sample(tally, ProcessorTime.of(members).since(before),
                generator().since(generatorBefore), residentKib << 10);
    }

    private static ProcessorTime generator() throws IOException {
        return ProcessorTime.of(List.of(ProcessHandle.current()));
    }
}
