// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.Polling;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntSupplier;

/** Runs programs to their end: the built distribution and etcdctl. */
public final class Program {
    /**
     * The result of a program.
     *
     * @param exitCode its exit code
     * @param output its standard output and standard error, in the order of their arrival
     */
    public record Result(int exitCode, String output) {}

    /** etcdctl with long timeouts. By default, it has only 2 s to connect and to log in a user. */
    static final List<String> ETCDCTL = List.of("etcdctl", "--command-timeout=60s",
            "--dial-timeout=60s");

    private Program() {}

    /** The launcher of the distribution from this build. */
    public static String path() {
        return Path.of(System.getProperty("jangada.dist", "target/dist"), "bin", "jangada")
                .toAbsolutePath().toString();
    }

    static Result jangada(String... arguments) {
        return run(Map.of("JANGADA_JAVA_OPTS", LoggedProcess.JAVA_OPTIONS),
                command(List.of(path()), arguments));
    }

    /** Runs a command in this JVM, which is faster. Only for commands that end on their own, and one at a time. */
    static Result here(String... arguments) {
        return capture(() -> Main.run(arguments));
    }

    /** The same for a part of the program, which returns the exit code. */
    static Result capture(IntSupplier command) {
        Transcript.Ran ran = inThisJvm("", command);
        return new Result(ran.exitCode(),
                ran.out().toStringUtf8().replace(System.lineSeparator(), "\n") + ran.error());
    }

    /** Runs a command in this JVM with {@code input} on standard input. Returns output and errors separately. */
    static Transcript.Ran inThisJvm(String input, List<String> arguments) {
        return inThisJvm(input, () -> Main.run(arguments.toArray(new String[0])));
    }

    /** The same for a part of the program. */
    static Transcript.Ran inThisJvm(String input, IntSupplier command) {
        PrintStream realOut = System.out;
        PrintStream realError = System.err;
        InputStream realIn = System.in;
        var out = new ByteArrayOutputStream();
        var error = new ByteArrayOutputStream();
        System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(error, true, StandardCharsets.UTF_8));
        System.setIn(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
        try {
            int exitCode = command.getAsInt();
            return new Transcript.Ran(exitCode, ByteString.copyFrom(out.toByteArray()),
                    error.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n"));
        } finally {
            System.setOut(realOut);
            System.setErr(realError);
            System.setIn(realIn);
        }
    }

    static boolean hasEtcdctl() {
        return isInstalled("etcdctl");
    }

    /** Whether {@code program} is in the {@code PATH}. */
    public static boolean isInstalled(String program) {
        return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }

    static Result etcdctl(String endpoints, String... arguments) {
        return etcdctlWithInput(endpoints, "", arguments);
    }

    /** Runs etcdctl with {@code input} on standard input. */
    static Result etcdctlWithInput(String endpoints, String input, String... arguments) {
        return run(Map.of("ETCDCTL_API", "3", "ETCDCTL_ENDPOINTS", endpoints),
                command(ETCDCTL, arguments), input);
    }

    private static List<String> command(List<String> program, String... arguments) {
        var all = new ArrayList<>(program);
        all.addAll(List.of(arguments));
        return all;
    }

    /** Runs {@code command} with more variables. Fails if the program hangs. */
    public static Result run(Map<String, String> environment, List<String> command) {
        return run(environment, command, "");
    }

    private static Result run(Map<String, String> environment, List<String> command,
            String input) {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        var output = new ByteArrayOutputStream();
        try {
            Process process = builder.start();
            // A read cannot be interrupted, and a child of the program may keep the pipe open.
            var exitCode = new FutureTask<>(() -> {
                try (OutputStream in = process.getOutputStream()) {
                    in.write(input.getBytes(StandardCharsets.UTF_8));
                }
                process.getInputStream().transferTo(output);
                return process.waitFor();
            });
            Thread.ofPlatform().daemon().start(exitCode);
            try {
                return new Result(exitCode.get(Polling.PATIENCE.toSeconds(), TimeUnit.SECONDS),
                        output.toString(StandardCharsets.UTF_8));
            } finally {
                if (process.isAlive()) {
                    process.descendants().forEach(ProcessHandle::destroyForcibly);
                    process.destroyForcibly();
                }
            }
        } catch (IOException | InterruptedException | ExecutionException
                | TimeoutException failed) {
            throw new IllegalStateException("not run to its end: " + command + "\n"
                    + output.toString(StandardCharsets.UTF_8), failed);
        }
    }
}
