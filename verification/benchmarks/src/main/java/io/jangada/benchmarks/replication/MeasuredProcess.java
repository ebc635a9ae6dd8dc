// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.replication;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** A JVM that runs one system, such as a {@link SystemRun}. It is idle until a measurement is requested. Main thread. */
public final class MeasuredProcess implements AutoCloseable {
    private final String system;
    private final Path home;
    private final Process process;
    private final PrintWriter asks;
    private final BufferedReader answers;

    private MeasuredProcess(String system, Path home, Process process) {
        this.system = system;
        this.home = home;
        this.process = process;
        asks = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
        answers = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Starts {@code command}. Its members keep their files in {@code home}. */
    public static MeasuredProcess start(String system, Path home, List<String> command)
            throws IOException {
        return new MeasuredProcess(system, home, new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start());
    }

    String system() {
        return system;
    }

    /**
     * Measures at {@code point}. Blocks.
     *
     * @throws IOException if the process ends instead
     */
    Figures measure(Point point) throws IOException {
        return ask(point.payloadBytes() + " " + point.inFlight(), line -> Figures.parse(line)
                .filter(one -> one.point().equals(point)).map(Figures.Told::figures));
    }

    /** Like {@link #measure}, for any {@code request}. Returns the first line of the output that {@code parser} accepts. */
    public <T> T ask(String request, Function<String, Optional<T>> parser) throws IOException {
        asks.println(request);
        for (String line = answers.readLine(); line != null; line = answers.readLine()) {
            Optional<T> told = parser.apply(line);
            if (told.isPresent()) {
                return told.get();
            }
        }
        throw new IOException(system + " has ended instead of measuring " + request);
    }

    /**
     * Lets the process end by itself. Blocks.
     *
     * @throws IOException if it fails, for example because its members do not agree
     */
    public void finish() throws IOException, InterruptedException {
        asks.close();
        int code = process.waitFor();
        if (code != 0) {
            throw new IOException(system + " has ended with " + code);
        }
    }

    /** Ends the process, and removes its directory if that is empty. After a failure, it is not. */
    @Override
    public void close() throws IOException {
        process.destroy();
        if (Files.isDirectory(home) && isEmpty(home)) {
            Files.delete(home);
        }
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.findFirst().isEmpty();
        }
    }
}
