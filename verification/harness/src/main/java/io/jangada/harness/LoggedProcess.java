// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A process that a test starts, stops and starts again: a member of Jangada or etcd, or a command that runs for long. The output of all
 * starts goes into one log file. Each wait fails after {@link Polling#PATIENCE}. One thread at a time starts the process and reads
 * its output; any thread may check, signal or kill it.
 */
public final class LoggedProcess implements AutoCloseable {
    /** Turns off the JVM's second compiler. Most tests end before its code would be worth the effort. */
    public static final String JAVA_OPTIONS = "-XX:TieredStopAtLevel=1";
    /** Jangada and etcd log this once the cluster knows the member's name and URLs. */
    public static final String READY = "ready to serve client requests";

    private static final int LAST_LINES = 40;

    private final ProcessBuilder builder = new ProcessBuilder().redirectErrorStream(true);
    private final Path log;
    /** Written by the thread that starts the process, read by any thread. */
    private volatile @Nullable Process process;
    /** The output of the last start begins here. */
    private long startBytes;

    /** Does not start the process. Jangada's launcher gets {@link #JAVA_OPTIONS}, unless the test changes the {@link #environment}. */
    public LoggedProcess(Path log) {
        this(log, Map.of("JANGADA_JAVA_OPTS", JAVA_OPTIONS));
    }

    private LoggedProcess(Path log, Map<String, String> variables) {
        this.log = log;
        builder.redirectOutput(Redirect.appendTo(log.toFile())).environment().putAll(variables);
    }

    /** A process without {@link #JAVA_OPTIONS}, which runs as it does for a user. Does not start it. */
    public static LoggedProcess atFullSpeed(Path log) {
        return new LoggedProcess(log, Map.of());
    }

    /** The variables for further starts, which the caller may change. At first they include the variables of this JVM. */
    public Map<String, String> environment() {
        return builder.environment();
    }

    /** Sets the working directory for further starts. */
    public LoggedProcess directory(Path directory) {
        builder.directory(directory.toFile());
        return this;
    }

    /** Logs only standard error in further starts. The caller reads standard output from the {@link #process}. */
    public LoggedProcess pipeOutput() {
        builder.redirectErrorStream(false).redirectOutput(Redirect.PIPE)
                .redirectError(Redirect.appendTo(log.toFile()));
        return this;
    }

    /** Starts {@code program}, which may begin with a wrapping command. The process of the last start must have ended. */
    public LoggedProcess start(List<String> program, List<String> flags) throws IOException {
        check(!isAlive(), () -> "the last process still runs");
        List<String> command = new ArrayList<>(program);
        command.addAll(flags);
        startBytes = log.toFile().length();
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
        check(send(name, Stream.of(process().toHandle())),
                () -> "cannot send SIG" + name + " to " + lastLogged());
    }

    /** Sends the signal {@code name} to the process and its descendants, if it runs. Any of them may exit meanwhile. */
    public void signalAll(String name) throws IOException, InterruptedException {
        if (isAlive()) {
            send(name, Stream.concat(Stream.of(process().toHandle()), process().descendants()));
        }
    }

    private static boolean send(String signal, Stream<ProcessHandle> receivers)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("kill", "-" + signal));
        receivers.forEach(receiver -> command.add(Long.toString(receiver.pid())));
        return new ProcessBuilder(command).start().waitFor() == 0;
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
        int actual = awaitExit();
        check(actual == code, () -> "exit code " + actual + ", not " + code + ":\n" + output());
        return output();
    }

    /** Waits until the {@link #output} has {@code words}. Fails at once if the process ends without them. */
    public LoggedProcess says(String words) {
        Polling.until(() -> words + " from " + lastLogged(), Polling.PATIENCE,
                () -> !isAlive() || output().contains(words));
        check(output().contains(words), () -> log + " lacks \"" + words + "\":\n" + output());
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
        return loggedFrom(startBytes);
    }

    /** The output of all starts. */
    public String logged() {
        return loggedFrom(0);
    }

    private String loggedFrom(long offsetBytes) {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(offsetBytes);
            // Files.readString would refuse a log that ends within a character.
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (NoSuchFileException _) {
            return "";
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

    /** Sends SIGKILL to the process and its descendants, if it runs. Does not wait. */
    public void kill() {
        if (isAlive()) {
            List<ProcessHandle> descendants = process().descendants().toList();
            process().destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
    }

    /** {@linkplain #kill Kills} the process, if it runs, and waits until it has ended. */
    @Override
    public void close() {
        if (isAlive()) {
            kill();
            awaitExit();
        }
    }

    private static void check(boolean holds, Supplier<String> problem) {
        if (!holds) {
            throw new AssertionError(problem.get());
        }
    }
}
