// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import io.jangada.server.config.FlagValues;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.concurrent.TimeUnit;

/** One run of a member's process. Thread-safe, as {@link Process} is. */
final class MemberProcess {
    private final Process process;

    private MemberProcess(Process process) {
        this.process = process;
    }

    static MemberProcess start(MemberSetup setup) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(setup.command()).redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(setup.log().toFile()));
        FlagValues.removeFrom(builder.environment());
        // Uses only the fast compiler: most demos are over before better code would pay off.
        builder.environment().putIfAbsent("JANGADA_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        Process process = builder.start();
        process.getOutputStream().close();
        return new MemberProcess(process);
    }

    long pid() {
        return process.pid();
    }

    /** Runs {@code task} on another thread when the process has ended. */
    void whenEnded(Runnable task) {
        var ignored = process.onExit().thenRunAsync(task);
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
