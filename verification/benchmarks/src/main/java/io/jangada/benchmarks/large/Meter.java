// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.large;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Measures the child processes of this one, through Linux's {@code /proc} (proc(5)). Main thread; a thread of its own samples the peaks. */
final class Meter {
    private static final double TICKS_PER_SECOND = 100;
    /** In {@code stat}, counted from the field after the name: utime, stime, cutime and cstime. */
    private static final int UTIME_FIELD = 11;
    private static final int CUTIME_FIELD = 13;
    private static final int TIME_FIELDS_END = 15;
    private static final long SAMPLE_MILLIS = 500;
    private static final double IDLE_CORES = 0.06;
    private static final int SETTLE_SECONDS_MAX = 300;

    private final Members members;
    private final Report report;
    private long anonymousBytesMax;

    /** The work to measure. */
    interface Work {
        void run() throws IOException, InterruptedException;
    }

    Meter(Members members, Report report) {
        this.members = members;
        this.report = report;
    }

    /** Runs {@code work}, and prints its cost. All figures but the wall time include the background work that follows. */
    Cost measure(String name, Work work) throws IOException, InterruptedException {
        long capacityBytes = members.usedBytes() + members.freeBytes();
        LongAccumulator anonymousBytes = new LongAccumulator(Math::max, 0);
        LongAccumulator diskBytes = new LongAccumulator(Math::max, 0);
        try (ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor()) {
            var _ = sampler.scheduleWithFixedDelay(() -> {
                members.pids().forEach(
                        pid -> anonymousBytes.accumulate(figure(pid, "status", "RssAnon:") << 10));
                diskBytes.accumulate(capacityBytes - members.freeBytes());
            }, 0, SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
            double cpuBefore = cpuSeconds();
            long writtenBefore = writtenBytes();
            long beginNanos = System.nanoTime();
            work.run();
            double wallSeconds = (System.nanoTime() - beginNanos) / 1e9;
            Cost cost = new Cost(settle() - cpuBefore, wallSeconds, writtenBytes() - writtenBefore,
                    anonymousBytes.get(), diskBytes.get());
            anonymousBytesMax = Math.max(anonymousBytesMax, cost.anonymousBytes());
            report.say(name + ": " + cost);
            return cost;
        }
    }

    /** Waits for an idle second, and returns the CPU time before it. */
    double settle() throws InterruptedException {
        for (int second = 0; second < SETTLE_SECONDS_MAX; second++) {
            double before = cpuSeconds();
            Thread.sleep(Duration.ofSeconds(1));
            if (cpuSeconds() - before < IDLE_CORES * members.pids().count()) {
                return before;
            }
        }
        report.say("the members are still busy after " + SETTLE_SECONDS_MAX + " s");
        return cpuSeconds();
    }

    /** The peak of all measurements. */
    long anonymousBytesMax() {
        return anonymousBytesMax;
    }

    /* Linux adds the figures of a child that has exited to those of its parent. */
    private double cpuSeconds() {
        return (ticks(ProcessHandle.current().pid(), CUTIME_FIELD)
                + members.pids().map(pid -> ticks(pid, UTIME_FIELD)).sum()) / TICKS_PER_SECOND;
    }

    /** The bytes that the running members have read from the disk. */
    long readBytes() {
        return members.pids().map(pid -> figure(pid, "io", "read_bytes:")).sum();
    }

    private long writtenBytes() {
        return LongStream.concat(LongStream.of(ProcessHandle.current().pid()), members.pids())
                .map(pid -> figure(pid, "io", "write_bytes:")).sum();
    }

    private static long ticks(long pid, int firstField) {
        String stat = read(pid, "stat");
        return Stream.of(stat.substring(stat.lastIndexOf(')') + 1).strip().split(" "))
                .limit(TIME_FIELDS_END).skip(firstField).mapToLong(Long::parseLong).sum();
    }

    private static long figure(long pid, String file, String label) {
        return read(pid, file).lines().filter(line -> line.startsWith(label))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", ""))).sum();
    }

    private static String read(long pid, String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(pid), file));
        } catch (IOException _) {
            return "";
        }
    }
}
