// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.groups;

import io.jangada.harness.LoggedProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A JVM that runs {@link HostRun}. Belongs to the main thread; a thread of its own reads the JVM's output. */
final class HostProcess {
    private static final long EXIT_SECONDS = 5;

    private final Process process;
    private final PrintWriter questions;
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

    /** Starts {@code command}, and appends its error output to {@code log}. */
    HostProcess(List<String> command, Path log) throws IOException {
        process = LoggedProcess.atFullSpeed(log).pipeOutput().start(command, List.of()).process();
        questions = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
        Thread.ofPlatform().daemon().start(this::readAnswers);
    }

    private void readAnswers() {
        try (BufferedReader in = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                if (line.startsWith(Question.ANSWER) || line.startsWith(Question.FAILURE)) {
                    answers.add(line);
                } else if (line.startsWith("Terminating due to")) { // By ExitOnOutOfMemoryError.
                    answers.add(Question.FAILURE + "a host ran out of heap");
                }
            }
            answers.add(Question.FAILURE + "a host ended with code " + process.waitFor());
        } catch (IOException | InterruptedException failed) {
            answers.add(Question.FAILURE + failed.getMessage());
        }
    }

    void ask(Question question) {
        questions.println(question.name());
    }

    /**
     * The next answer; empty if none comes within {@code patience}.
     *
     * @throws IOException if the host has failed or ended
     */
    Optional<long[]> answer(Duration patience) throws IOException, InterruptedException {
        String line = answers.poll(patience.toNanos(), TimeUnit.NANOSECONDS);
        if (line == null) {
            return Optional.empty();
        }
        if (line.startsWith(Question.FAILURE)) {
            throw new IOException(line.substring(Question.FAILURE.length()));
        }
        return Optional.of(Stream.of(line.split(" ")).skip(1).mapToLong(Long::parseLong).toArray());
    }

    long threadCount() throws IOException {
        return status("Threads:");
    }

    /** The processor time of the JIT compilers' threads, as Linux counts it. */
    long compilerNanos() throws IOException {
        long nanos = 0;
        try (DirectoryStream<Path> threads = Files
                .newDirectoryStream(Path.of("/proc/" + process.pid() + "/task"))) {
            for (Path thread : threads) {
                nanos += compilerNanos(thread);
            }
        }
        return nanos;
    }

    private static long compilerNanos(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).contains("CompilerThre")
                    ? Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0])
                    : 0;
        } catch (IOException _) {
            return 0;
        }
    }

    long residentBytes() throws IOException {
        return status("VmRSS:") << 10;
    }

    /** A figure that Linux keeps of the process; 0 once the process has ended. */
    private long status(String name) throws IOException {
        try {
            return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
                    .filter(line -> line.startsWith(name))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", ""))).sum();
        } catch (NoSuchFileException _) {
            return 0;
        }
    }

    /** Sends SIGKILL, and waits for the end. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Lets the JVM exit, so that it can write a flight recording. Kills it after some seconds. */
    CompletableFuture<Void> end() {
        questions.close();
        return process.onExit().completeOnTimeout(process, EXIT_SECONDS, TimeUnit.SECONDS)
                .thenRun(this::kill);
    }
}
