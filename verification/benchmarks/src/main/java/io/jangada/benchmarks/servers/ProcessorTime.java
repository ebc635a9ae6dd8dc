// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The processor time of some processes, from Linux's {@code /proc}. Immutable.
 *
 * @param micros of all threads, also those that have ended
 * @param threads the living threads, by their ID
 */
public record ProcessorTime(long micros, Map<String, OfThread> threads) {

    static final String COMPILERS = "compilers";
    /** RocksDB names its threads by their pools: rocksdb:high flushes, and rocksdb:low merges. */
    private static final String STORAGE = "rocksdb";
    /** Linux rounds a process's user time and system time down to 10 ms each. */
    private static final long ROUNDING_MICROS = 20_000;
    /** The compilers are nearly idle below this share of the CPU time. */
    static final double COMPILING_SHARE = 0.04;

    /** The time of a thread, and the name that it shares with the threads that do the same work. */
    public record OfThread(long pid, String kind, long micros) {}

    /** The time of {@code processes} since their starts. */
    public static ProcessorTime of(List<ProcessHandle> processes) throws IOException {
        long micros = 0;
        Map<String, OfThread> threads = new HashMap<>();
        for (ProcessHandle process : processes) {
            micros += TimeUnit.MICROSECONDS.convert(process.info().totalCpuDuration()
                    .orElseThrow(
                            () -> new IOException("the process " + process.pid() + " has ended")));
            try (Stream<Path> tasks = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
                tasks.forEach(task -> read(process.pid(), task)
                        .ifPresent(thread -> threads.put(task.getFileName().toString(), thread)));
            }
        }
        return new ProcessorTime(micros, Map.copyOf(threads));
    }

    /* The first field of schedstat has the nanoseconds on a processor. */
    private static Optional<OfThread> read(long pid, Path task) {
        try {
            return Optional.of(new OfThread(pid,
                    kind(Files.readString(task.resolve("comm")).strip()),
                    Long.parseLong(Files.readString(task.resolve("schedstat")).split(" ", 2)[0])
                            / 1_000));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** The name of a thread without its numbers and its member's name or ID. Linux keeps only 15 characters of it. */
    static String kind(String name) {
        return name.matches("C[12] Compiler.*")
                ? COMPILERS
                : name.replaceFirst("([-#]m?[0-9a-f]*)+$", "");
    }

    /** The threads' clocks count nanoseconds. If a thread has exited, only the coarse clock of its process still includes its time. */
    public ProcessorTime since(ProcessorTime before) {
        Map<String, OfThread> spent = new HashMap<>(threads);
        before.threads.forEach((id, then) -> spent.computeIfPresent(id,
                (_, now) -> new OfThread(now.pid, now.kind, now.micros - then.micros)));
        long coarse = micros - before.micros;
        long exact = spent.values().stream().mapToLong(OfThread::micros).sum();
        boolean hasAllThreads = threads.keySet().containsAll(before.threads.keySet())
                && coarse - exact < ROUNDING_MICROS * pids().size();
        return new ProcessorTime(hasAllThreads ? exact : Math.max(exact, coarse),
                Map.copyOf(spent));
    }

    /** The time of JIT compilation. */
    public long compilerMicros() {
        return micros(COMPILERS);
    }

    /** The share of JIT compilation, from 0 to 1. */
    public double compilerShare() {
        return (double) compilerMicros() / Math.max(1, micros);
    }

    /** Whether the compilers were nearly idle. */
    public boolean isWarm() {
        return compilerShare() <= COMPILING_SHARE;
    }

    /** The time of the living threads of each process. */
    List<ProcessorTime> byProcess() {
        return pids().stream().map(pid -> {
            Map<String, OfThread> own = new HashMap<>(threads);
            own.values().removeIf(thread -> thread.pid != pid);
            return new ProcessorTime(own.values().stream().mapToLong(OfThread::micros).sum(),
                    Map.copyOf(own));
        }).toList();
    }

    private List<Long> pids() {
        return threads.values().stream().map(OfThread::pid).distinct().toList();
    }

    /** The time of the threads of one kind. */
    long micros(String kind) {
        return threads.values().stream().filter(thread -> thread.kind.equals(kind))
                .mapToLong(OfThread::micros).sum();
    }

    /** The time of RocksDB's flushes and merges. */
    long storageMicros() {
        return kinds().stream().filter(kind -> kind.startsWith(STORAGE)).mapToLong(this::micros)
                .sum();
    }

    /** This time, with another value for {@link #storageMicros}, which the processes share equally. */
    ProcessorTime withStorageMicros(long value) {
        Map<String, OfThread> changed = new HashMap<>(threads);
        changed.values().removeIf(thread -> thread.kind.startsWith(STORAGE));
        List<Long> pids = pids();
        pids.forEach(
                pid -> changed.put(STORAGE + pid, new OfThread(pid, STORAGE, value / pids.size())));
        return new ProcessorTime(micros - storageMicros() + value, Map.copyOf(changed));
    }

    List<String> kinds() {
        return threads.values().stream().map(OfThread::kind).distinct().sorted().toList();
    }
}
