// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A process that a test starts, stops and starts again: a member of Jangada or etcd, or a command that runs for long. The output of all
 * starts goes into one log file. Each wait fails after {@link Polling#PATIENCE}. Used by one thread.
 */
public final class LoggedProcess implements AutoCloseable {
    /** Turns off the JVM's second compiler. Most tests end before its code would be worth the effort. */
    public static final String JAVA_OPTIONS = "-XX:TieredStopAtLevel=1";
    /** Jangada and etcd log this once the cluster knows the member's name and URLs. */
    public static final String READY = "ready to serve client requests";

    private static final int LAST_LINES = 40;

    private final ProcessBuilder builder = new ProcessBuilder().redirectErrorStream(true);
    private final Path log;
    private @Nullable Process process;
    /** The output of the last start begins here. */
    private int startChars;

    /** Does not start the process. Jangada's launcher gets {@link #JAVA_OPTIONS}, unless the test changes the {@link #environment}. */
    public LoggedProcess(Path log) {
        this.log = log;
        builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        environment().put("JANGADA_JAVA_OPTS", JAVA_OPTIONS);
    }

    /** The variables for further starts, which the caller may change. At first they include the variables of this JVM. */
    public Map<String, String> environment() {
        return builder.environment();
    }

    /** Starts {@code program}, which may begin with a wrapping command. The process of the last start must have ended. */
    public LoggedProcess start(List<String> program, List<String> flags) throws IOException {
        assertThat(isAlive()).as("the last process still runs").isFalse();
        List<String> command = new ArrayList<>(program);
        command.addAll(flags);
        startChars = logged().length();
        process = builder.command(command).start();
        return this;
    }

    /** Kills the process, if it runs, and starts it again with {@code moreFlags}. */
    public void restart(String... moreFlags) throws IOException {
        close();
        start(builder.command(), List.of(moreFlags));
    }

    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** The process of the last start. */
    public Process process() {
        return Objects.requireNonNull(process, () -> "not started: " + log);
    }

    /** Sends the signal {@code name}, such as {@code STOP}. */
    public void signal(String name) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("kill", "-" + name, Long.toString(process().pid())).start()
                .waitFor()).as(this::lastLogged).isZero();
    }

    /** Stops the process with SIGTERM, and waits until it has ended. Returns the exit code. */
    public int stop() {
        process().destroy();
        return awaitExit();
    }

    /** Waits until the process has ended. Returns the exit code. */
    public int awaitExit() {
        Polling.until(() -> "the end of " + lastLogged(), Polling.PATIENCE, () -> !isAlive());
        return process().exitValue();
    }

    /** Waits for an exit with {@code code}, and returns the {@link #output}. */
    public String exits(int code) {
        assertThat(awaitExit()).as(this::output).isEqualTo(code);
        return output();
    }

    /** Waits until the {@link #output} has {@code words}. Fails at once if the process ends without them. */
    public LoggedProcess says(String words) {
        Polling.until(() -> words + " from " + lastLogged(), Polling.PATIENCE,
                () -> !isAlive() || output().contains(words));
        assertThat(output()).as("%s", log).contains(words);
        return this;
    }

    /** Waits until the member is {@link #READY}. Kills it if the wait fails, so a constructor that calls this leaves no process. */
    public void awaitReady() {
        try {
            says(READY);
        } catch (AssertionError failed) {
            close();
            throw failed;
        }
    }

    /** The output since the last start. */
    public String output() {
        return logged().substring(startChars);
    }

    /** The output of all starts. */
    public String logged() {
        try {
            // Files.readString would refuse a log that ends within a character.
            return Files.exists(log)
                    ? new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
                    : "";
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The last lines of the log, for the text of a failure. */
    public String lastLogged() {
        List<String> lines = logged().lines().toList();
        return log + (isAlive() ? " (runs):\n" : " (has ended):\n") + String.join("\n",
                lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
    }

    /** Kills the process and its descendants with SIGKILL, if it runs, and waits until it has ended. */
    @Override
    public void close() {
        if (isAlive()) {
            List<ProcessHandle> descendants = process().descendants().toList();
            process().destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
            awaitExit();
        }
    }
}
