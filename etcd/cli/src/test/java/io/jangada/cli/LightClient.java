// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * A client that sends few requests and measures their latency, alone and while other clients load the member. It runs in its own process,
 * because the garbage collections of the load's process would delay it. Used by one thread at a time.
 */
final class LightClient implements AutoCloseable {
    private final Process process;
    private final Writer in;
    private final BufferedReader out;

    /** The latencies of one kind of call: the median and the 99th percentile in nanoseconds, and the number of calls. */
    record Times(long median, long p99, int count) {
        /** The latencies of one or more calls. */
        static Times of(long[] nanos) {
            long[] sorted = nanos.clone();
            Arrays.sort(sorted);
            return new Times(percentile(sorted, 50), percentile(sorted, 99), sorted.length);
        }

        private static long percentile(long[] sorted, int percent) {
            return sorted[(int) ((sorted.length - 1L) * percent / 100)];
        }

        private String beside(Times loaded) {
            return String.format(Locale.ROOT,
                    "p50 %.2f -> %.2f ms, p99 %.2f -> %.2f ms (x%.1f, %,d and %,d samples)",
                    median / 1e6, loaded.median / 1e6, p99 / 1e6, loaded.p99 / 1e6,
                    (double) loaded.p99 / p99, count, loaded.count);
        }

        @Override
        public String toString() {
            return median + " " + p99 + " " + count;
        }
    }

    /** The latencies of puts and gets. */
    record Latencies(Times puts, Times gets) {
        /** Parses a text of {@link #toString}. */
        static Latencies of(String line) {
            List<Long> numbers = Arrays.stream(line.split(" ")).map(Long::valueOf).toList();
            return new Latencies(times(numbers.subList(0, 3)), times(numbers.subList(3, 6)));
        }

        private static Times times(List<Long> numbers) {
            return new Times(numbers.get(0), numbers.get(1), numbers.get(2).intValue());
        }

        /** One line that compares {@code loaded} with these latencies. */
        String beside(Latencies loaded) {
            return "put " + puts.beside(loaded.puts) + "; get " + gets.beside(loaded.gets);
        }

        @Override
        public String toString() {
            return puts + " " + gets;
        }
    }

    /** Starts the process, which then waits to call the member at {@code endpoint}. */
    LightClient(String endpoint) {
        try {
            process = new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx64m",
                    "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Djangada.scale=full", "-cp",
                    System.getProperty("java.class.path"), LightCalls.class.getName(), endpoint)
                    .redirectError(ProcessBuilder.Redirect.INHERIT).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        in = process.outputWriter();
        out = process.inputReader();
    }

    /** Sends calls until {@code over} is complete. */
    Latencies until(CompletableFuture<?> over) {
        try {
            in.write("\n");
            in.flush();
            over.join();
            in.write("\n");
            in.flush();
            return Latencies.of(Objects.requireNonNull(out.readLine(), "the light client failed"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
