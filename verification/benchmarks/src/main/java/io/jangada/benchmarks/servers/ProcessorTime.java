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
 * @param micros of all threads, also those that have ended; in steps of 10 ms for each process
 * @param threads the living threads, by their ID
 */
record ProcessorTime(long micros, Map<String, OfThread> threads) {

    static final String COMPILERS = "compilers";
    /** RocksDB names its threads by their pools: rocksdb:high flushes, and rocksdb:low merges. */
    private static final String STORAGE = "rocksdb";

    /** The time of a thread, and the name that it shares with the threads that do the same work. */
    record OfThread(String kind, long micros) {}

    /** The time of {@code processes} since their starts. */
    static ProcessorTime of(List<ProcessHandle> processes) throws IOException {
        long micros = 0;
        Map<String, OfThread> threads = new HashMap<>();
        for (ProcessHandle process : processes) {
            micros += TimeUnit.MICROSECONDS.convert(process.info().totalCpuDuration()
                    .orElseThrow(
                            () -> new IOException("the process " + process.pid() + " has ended")));
            try (Stream<Path> tasks = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
                tasks.forEach(task -> read(task)
                        .ifPresent(thread -> threads.put(task.getFileName().toString(), thread)));
            }
        }
        return new ProcessorTime(micros, Map.copyOf(threads));
    }

    /* The first field of schedstat has the nanoseconds on a processor. */
    private static Optional<OfThread> read(Path task) {
        try {
            return Optional.of(new OfThread(kind(Files.readString(task.resolve("comm")).strip()),
                    Long.parseLong(Files.readString(task.resolve("schedstat")).split(" ", 2)[0])
                            / 1_000));
        } catch (IOException ended) {
            return Optional.empty();
        }
    }

    /** The name of a thread without its numbers and its member's name or ID. Linux keeps only 15 characters of it. */
    static String kind(String name) {
        return name.matches("C[12] Compiler.*")
                ? COMPILERS
                : name.replaceFirst("([-#]m?[0-9a-f]*)+$", "");
    }

    ProcessorTime since(ProcessorTime before) {
        Map<String, OfThread> spent = new HashMap<>(threads);
        before.threads.forEach((id, then) -> spent.computeIfPresent(id,
                (ignored, now) -> new OfThread(now.kind, now.micros - then.micros)));
        return new ProcessorTime(micros - before.micros, Map.copyOf(spent));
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

    /** This time, with another value for {@link #storageMicros}. */
    ProcessorTime withStorageMicros(long value) {
        Map<String, OfThread> changed = new HashMap<>(threads);
        changed.values().removeIf(thread -> thread.kind.startsWith(STORAGE));
        changed.put(STORAGE, new OfThread(STORAGE, value));
        return new ProcessorTime(micros - storageMicros() + value, Map.copyOf(changed));
    }

    List<String> kinds() {
        return threads.values().stream().map(OfThread::kind).distinct().sorted().toList();
    }
}
