// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A copy of the distribution's scripts, with a java that prints its arguments, on a machine whose memory a test describes. */
final class Launcher {
    /** Prints its arguments, and records class data if they ask for that. Then it runs the command in THEN. */
    private static final String JAVA = """
            #!/bin/sh
            printf '%s\\n' "$@"
            case "$*" in *" train") printf '%s\\n' "$@" >"$0.training" ;; esac
            for option; do
              case $option in -XX:AOTCacheOutput=*) echo "classes $$" >"${option#*=}" ;; esac
            done
            eval "${THEN:-}"
            """;

    private final Path home;
    private final Map<String, String> environment = new HashMap<>(Map.of("JANGADA_JAVA_OPTS", "",
            "JANGADA_SERVER_JAVA_OPTS", "", "JAVA_TOOL_OPTIONS", "", "JDK_JAVA_OPTIONS", "",
            "_JAVA_OPTIONS", "", "JANGADA_MEMORY", ""));

    /** Installs it in the empty {@code folder}. The machine has 24 GiB, and the JDK version 25. */
    Launcher(Path folder) throws IOException {
        home = folder.toRealPath();
        Path sources = Path.of("src/main/dist");
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                write(sources.relativize(file).toString(), Files.readString(file));
            }
        }
        write("lib/memory.bash",
                Files.readString(file("lib/memory.bash")) + "system='" + home + "'\n");
        assertThat(write("runtime/bin/java", JAVA).toFile().setExecutable(true)).isTrue();
        jdk("25.0.3");
        machineMib(24 << 10);
    }

    Path file(String name) {
        return home.resolve(name);
    }

    Path write(String name, String text) {
        try {
            Files.createDirectories(file(name).getParent());
            return Files.writeString(file(name), text);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    void jdk(String version) {
        write("runtime/release", "IMPLEMENTOR=\"Test\"\nJAVA_VERSION=\"" + version + "\"\n");
    }

    void machineMib(long mib) {
        write("proc/meminfo", "MemTotal:       " + (mib << 10) + " kB\nMemFree: 1 kB\n");
    }

    /** Puts the process into a container with control groups of version 2. */
    void containerMib(long mib) {
        write("proc/self/cgroup", "0::/\n");
        write("sys/fs/cgroup/memory.max", (mib << 20) + "\n");
    }

    /** Lets the scripts run this test's JVM, which then prints its version. */
    void realJvm() {
        jdk(Runtime.version().feature() + ".0");
        write("runtime/bin/java", "#!/bin/bash\nexec '" + System.getProperty("java.home")
                + "/bin/java' \"${@/#io.jangada.*/-version}\"\n");
    }

    /** Replaces the program {@code name} on the PATH by a shell script. */
    void tool(String name, String script) {
        assertThat(write("tools/" + name, "#!/bin/sh\n" + script).toFile().setExecutable(true))
                .isTrue();
        with("PATH", file("tools") + ":" + System.getenv("PATH"));
    }

    Launcher with(String variable, String value) {
        environment.put(variable, value);
        return this;
    }

    Program.Result run(String program, String... arguments) {
        List<String> command = new ArrayList<>(List.of("bash", file("bin/" + program).toString()));
        command.addAll(List.of(arguments));
        return Program.run(environment, command);
    }

    /** The JVM's options for a run of {@code program}, which must succeed without a complaint. */
    List<String> options(String program, String... arguments) {
        Program.Result result = run(program, arguments);
        assertThat(result.exitCode()).as(result.output()).isZero();
        List<String> words = result.output().lines().toList();
        assertThat(words.getFirst()).startsWith("-");
        return words.stream()
                .takeWhile(word -> !word.equals("-cp") && !word.startsWith("io.jangada.")).toList();
    }

    /** Runs {@code jangada train}, which must succeed, and returns the arguments of its JVM. */
    List<String> train() throws IOException {
        Program.Result result = run("jangada", "train");
        assertThat(result.exitCode()).as(result.output()).isZero();
        return Files.readAllLines(file("runtime/bin/java.training"));
    }

    /** The flags that this test's JVM ends up with, if it gets those options. It must start without a warning. */
    Map<String, String> flags(String program, String... arguments) {
        jdk(Runtime.version().feature() + ".0");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options(program, arguments));
        command.addAll(List.of("-XX:+PrintFlagsFinal", "-version"));
        Program.Result result = Program.run(environment, command);
        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(result.output().lines())
                .noneMatch(line -> line.matches(".*\\[warning.*\\[gc.*"));
        Map<String, String> flags = new HashMap<>();
        result.output().lines().map(line -> line.strip().split(" +", 5))
                .filter(words -> words.length == 5 && words[2].equals("="))
                .forEach(words -> flags.put(words[1], words[3]));
        return flags;
    }
}
