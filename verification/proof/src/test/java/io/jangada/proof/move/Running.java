// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A process with a log file. It can be killed and started again. */
public final class Running implements AutoCloseable {
    static final boolean IS_FULL = "full".equals(System.getProperty("jangada.scale"));

    private static final Duration PATIENCE = Duration
            .ofSeconds(Long.getLong("jangada.patience", IS_FULL ? 900 : 240));
    private static final long PAUSE_NANOS_MIN = Duration.ofMillis(10).toNanos();
    private static final long PAUSE_NANOS_MAX = Duration.ofMillis(500).toNanos();

    private final ProcessBuilder builder;
    private final Path log;
    private Process process;
    /** The output of the current process begins here. */
    private int startChars;

    Running(List<String> command, Path log) throws IOException {
        this.log = log;
        builder = new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().putIfAbsent("JANGADA_JAVA_OPTS",
                IS_FULL ? "" : "-XX:TieredStopAtLevel=1");
        process = builder.start();
    }

    /** Kills the process, if it runs, and starts it again with {@code moreFlags}. */
    public void restart(String... moreFlags) throws IOException {
        close();
        builder.command().addAll(List.of(moreFlags));
        startChars += output().length();
        process = builder.start();
    }

    /** The output since the last start. */
    public String output() {
        try {
            return Files.readString(log, StandardCharsets.ISO_8859_1).substring(startChars);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Waits until the output has {@code words}. */
    public Running says(String words) {
        await(() -> words + " in:\n" + output(),
                () -> !process.isAlive() || output().contains(words));
        assertThat(output()).contains(words);
        return this;
    }

    /** Waits until the process has ended. */
    public int exitCode() {
        await(() -> "the end of:\n" + output(), () -> !process.isAlive());
        return process.exitValue();
    }

    /** Waits for an exit with {@code code}, and returns the output. */
    public String exits(int code) {
        assertThat(exitCode()).as(this::output).isEqualTo(code);
        return output();
    }

    /** Asks until {@code condition} holds. A failed call counts as no. */
    public static void await(Supplier<String> what, BooleanSupplier condition) {
        long endNanos = System.nanoTime() + PATIENCE.toNanos();
        String failure = "";
        while (true) {
            long askedNanos = System.nanoTime();
            try {
                if (condition.getAsBoolean()) {
                    return;
                }
            } catch (StatusRuntimeException failed) {
                failure = " (" + failed.getMessage() + ")";
            }
            if (System.nanoTime() - endNanos > 0) {
                throw new AssertionError("waited for " + what.get() + failure);
            }
            // A costly question, such as a hash, would take the processors from the work that it waits for.
            LockSupport.parkNanos(Math.clamp(10 * (System.nanoTime() - askedNanos),
                    PAUSE_NANOS_MIN, PAUSE_NANOS_MAX));
        }
    }

    /** Kills the process with SIGKILL. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
