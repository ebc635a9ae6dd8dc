// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import io.jangada.server.config.FlagValues;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One run of a member's process. Thread-safe, as {@link Process} is. */
final class MemberProcess {
    private final Process process;
    private final Path log;
    /** Earlier runs wrote the log up to here. */
    private final long logStartBytes;

    private MemberProcess(Process process, Path log, long logStartBytes) {
        this.process = process;
        this.log = log;
        this.logStartBytes = logStartBytes;
    }

    static MemberProcess start(MemberSetup setup) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(setup.command()).redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(setup.log().toFile()));
        FlagValues.removeFrom(builder.environment());
        // Uses only the fast compiler: most demos are over before better code would pay off.
        builder.environment().putIfAbsent("JANGADA_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        long logStartBytes = setup.log().toFile().length();
        Process process = builder.start();
        process.getOutputStream().close();
        return new MemberProcess(process, setup.log(), logStartBytes);
    }

    long pid() {
        return process.pid();
    }

    /** Zero if the operating system does not report it. */
    Duration cpuTime() {
        return process.info().totalCpuDuration().orElse(Duration.ZERO);
    }

    /** The lines that this run has logged. */
    List<String> logLines() throws IOException {
        try (var file = Files.newByteChannel(log)) {
            byte[] bytes = Channels.newInputStream(file.position(logStartBytes)).readAllBytes();
            return new String(bytes, StandardCharsets.UTF_8).lines().toList();
        }
    }

    /** Runs {@code task} on another thread when the process has ended. */
    void whenEnded(Runnable task) {
        var _ = process.onExit().thenRunAsync(task);
    }

    void freeze() throws IOException, InterruptedException {
        signal("STOP");
    }

    void thaw() throws IOException, InterruptedException {
        signal("CONT");
    }

    /* The JDK sends only SIGTERM and SIGKILL. Small images lack the program kill, but each shell has the command. */
    private void signal(String name) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("sh", "-c", "kill -s " + name + " " + pid())
                .redirectError(Redirect.DISCARD).start();
        if (kill.waitFor() != 0) {
            throw new IOException("cannot send SIG" + name + " to process " + pid());
        }
    }

    /** Sends SIGKILL, and waits until the process has ended. */
    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Asks the member to stop. */
    void stop() {
        process.destroy();
    }

    /** Waits until the process has ended. Kills it when {@link System#nanoTime} reaches {@code endNanos}. */
    void awaitEnd(long endNanos) throws InterruptedException {
        if (!process.waitFor(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            kill();
        }
    }
}
