// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Measures what the members of one cluster use, from its creation on. For one thread at a time. */
public final class Meter {
    /** A cluster rests below this share of a processor. */
    private static final double RESTING_SHARE = 0.15;
    private static final Duration REST_STEP = Duration.ofMillis(200);
    private static final int REST_STEPS_MAX = 150;

    private final List<ProcessHandle> members;
    private final ProcessorTime before;
    private final ProcessorTime generatorBefore = generator();

    public Meter(List<ProcessHandle> members) throws IOException {
        this.members = members;
        before = ProcessorTime.of(members);
    }

    /** What the members have used {@linkplain #atRest until they rest}, for the load of {@code tally}. */
    Sample sampleAtRest(Tally tally) throws IOException, InterruptedException {
        return sample(tally, atRest());
    }

    /** Includes the work that the members have put off, such as merges and compactions. Excludes the last step, in which they rested. */
    public ProcessorTime atRest() throws IOException, InterruptedException {
        ProcessorTime end = ProcessorTime.of(members);
        for (int step = 0; step < REST_STEPS_MAX; step++) {
            Thread.sleep(REST_STEP);
            ProcessorTime next = ProcessorTime.of(members);
            if (next.since(end).micros() <= RESTING_SHARE
                    * TimeUnit.MICROSECONDS.convert(REST_STEP)) {
                break;
            }
            end = next;
        }
        return end.since(before);
    }

    /** What the members have used so far, for the load of {@code tally}. */
    Sample sample(Tally tally) throws IOException {
        return sample(tally, ProcessorTime.of(members).since(before));
    }

    private Sample sample(Tally tally, ProcessorTime used) throws IOException {
        return new Sample(tally, used,
                generator().since(generatorBefore), Memory.of(members));
    }

    private static ProcessorTime generator() throws IOException {
        return ProcessorTime.of(List.of(ProcessHandle.current()));
    }
}
