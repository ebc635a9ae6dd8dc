// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.cli.internal.server.DoctorServerCommand;
import io.jangada.cli.log.Logging;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Where a {@link Row} takes place: a folder, members in this JVM, and their log. A scenario brings its fault about, and then calls
 * {@link #assertRefused} or {@link #assertDiagnosed}. Both check that the row's message has really appeared, and that the doctor says what
 * the page promises. Used by the test's thread.
 */
final class Scene {
    private static final int WAIT_SECONDS = 90;
    /** These findings depend on the machine that runs the test. */
    private static final Pattern OF_THIS_MACHINE = Pattern
            .compile("warning +(fsync|pauses|disk|elections) .*");

    private final String message;
    private final PageRow row;
    private final Path folder = Files.createTempDirectory("jangada-row-");
    private final Path log = folder.resolve("members.log");
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<Supplier<String>> outputs = new ArrayList<>();
    private boolean isChecked;

    /** Gives each scenario its scene, and fails a scenario that has checked nothing. */
    static final class Stage implements ParameterResolver, AfterEachCallback {
        private static final ExtensionContext.Namespace OWN = ExtensionContext.Namespace
                .create(Stage.class);

        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext test) {
            return parameter.getParameter().getType() == Scene.class;
        }

        @Override
        public Scene resolveParameter(ParameterContext parameter, ExtensionContext test) {
            try {
                var scene = new Scene(
                        test.getRequiredTestMethod().getAnnotation(Row.class).value());
                test.getStore(OWN).put(Scene.class, scene);
                return scene;
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        @Override
        public void afterEach(ExtensionContext test) throws Exception {
            Scene scene = Objects.requireNonNull(test.getStore(OWN).get(Scene.class, Scene.class));
            boolean hasPassed = test.getExecutionException().isEmpty();
            if (!hasPassed) {
                System.out.println(test.getDisplayName() + " saw:\n" + scene.seen());
            }
            scene.end();
            assertThat(scene.isChecked || !hasPassed).as("the scenario asks the doctor").isTrue();
        }
    }

    private Scene(String message) throws IOException {
        this.message = message;
        row = PageRow.with(message);
        Logging.configure("info", "console", List.of(log.toString()));
    }

    Path folder() {
        return folder;
    }

    /** Closes {@code resource} at the end, before those that came earlier. */
    <T extends AutoCloseable> T own(T resource) {
        opened.push(resource);
        return resource;
    }

    /** A stopped member of a cluster of one. */
    Host host(String name, String... flags) throws IOException {
        return own(new Host(this, name, folder.resolve(name + "-" + opened.size()))).set(flags);
    }

    /** The stopped members of a new cluster: m1, m2 and so on. */
    List<Host> hosts(int count, String... flags) throws IOException {
        List<Host> hosts = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            hosts.add(host("m" + i, flags));
        }
        hosts.forEach(host -> host.knows(hosts));
        return hosts;
    }

    /** The same, but they run, and each has applied a put. */
    List<Host> cluster(int count, String... flags) throws Exception {
        List<Host> hosts = hosts(count, flags);
        Host.serve(hosts);
        for (Host host : hosts) {
            host.put("key", Host.VALUE);
        }
        return hosts;
    }

    /** Members that are processes, and have not started. The row's message may appear in their logs. */
    Cluster processes(int count, String... flags) throws IOException {
        Cluster cluster = own(new Cluster(count, folder.resolve("processes"), flags));
        cluster.members().forEach(member -> outputs.add(member::logged));
        return cluster;
    }

    /** A stopped host with the name, the peer URL and the directory of {@code member}, which must have ended. */
    Host hostOf(MemberProcess member) throws IOException {
        return host(String.valueOf(member.dataDir().getFileName()),
                "--data-dir=" + member.dataDir(),
                "--initial-advertise-peer-urls=" + member.peerUrl());
    }

    /** Mounts a file system on {@code directory}, until the end. Skips the scenario if this process may not. */
    void mount(Path directory, String... arguments) {
        List<String> command = new ArrayList<>(List.of("mount"));
        command.addAll(List.of(arguments));
        command.add(directory.toString());
        assumeTrue(Program.isInstalled("mount") && Program.run(Map.of(), command).exitCode() == 0,
                "needs the right to mount a file system");
        opened.addLast(() -> Program.run(Map.of(), List.of("umount", "-l", directory.toString())));
    }

    /** The row's message may appear in {@code output}, which the operator or a client has got. */
    void shows(String output) {
        outputs.add(() -> output);
    }

    private String seen() {
        Logging.flush(Duration.ofSeconds(WAIT_SECONDS));
        try {
            return new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
                    + outputs.stream().map(Supplier::get).collect(Collectors.joining("\n"));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    boolean hasSeen(String quote) {
        return PageRow.isIn(quote, seen());
    }

    /** Whether the row's message has appeared. */
    boolean hasHappened() {
        return hasSeen(message);
    }

    static void await(String what, BooleanSupplier condition) {
        Cluster.await(what, WAIT_SECONDS, condition);
    }

    /** Runs a command of the program in this JVM. The members go on logging. */
    static Program.Result run(String... arguments) {
        return Program.capture(() -> Main.run(Tool.JANGADA, arguments));
    }

    /** Asserts that {@code doctor server} foretells the refusal of {@code host}, and changes no file. */
    void assertRefused(Host host) throws IOException {
        Program.Result report = doctorServer(host);

        shows(host.refusal());

        assertThat(report.exitCode()).as(report.output()).isOne();
        assertSays(report.output());
    }

    /** Runs {@code doctor server} for {@code host}, and asserts that it changes no file. */
    Program.Result doctorServer(Host host) throws IOException {
        Map<Path, String> before = host.files();
        Program.Result report = Program
                .capture(() -> DoctorServerCommand.execute(host.flags(), () -> 0));
        assertThat(host.files()).isEqualTo(before);
        return report;
    }

    /** Asserts that the row's message appears, and that {@code report} has the page's words. */
    void assertSays(String report) {
        await(message, this::hasHappened);
        assertThat(agrees(report)).as("%s in:%n%s", row.diagnosis(), report).isTrue();
        isChecked = true;
    }

    /** Asserts that the row's message appears, and that {@code doctor} then says what the page says. */
    void assertDiagnosed(Host host, String... flags) {
        assertDiagnosed(host.endpoint(), flags);
    }

    /** The same for any endpoint. The doctor begins with a short time limit; on a slow machine, it runs again with longer ones. */
    void assertDiagnosed(String endpoint, String... flags) {
        await(message, this::hasHappened);
        long startNanos = System.nanoTime();
        long elapsedMillis = 0;
        String report;
        do {
            String limit = "--command-timeout=" + (700 + elapsedMillis / 4) + "ms";
            report = run(Stream.concat(Stream.of("doctor", "--endpoints=" + endpoint, limit),
                    Stream.of(flags)).toArray(String[]::new)).output();
            elapsedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        } while (!agrees(report) && elapsedMillis < TimeUnit.SECONDS.toMillis(WAIT_SECONDS));
        System.out.println(message + "\n" + report);
        assertSays(report);
    }

    private boolean agrees(String report) {
        List<String> words = row.words(message);
        List<String> faults = report.lines()
                .filter(line -> !line.startsWith("ok ") && !line.startsWith(" ")).toList();
        if (words.isEmpty()) {
            return report.contains(" members respond") && faults.stream()
                    .allMatch(line -> OF_THIS_MACHINE.matcher(line).matches());
        }
        return faults.stream()
                .anyMatch(line -> words.stream().anyMatch(word -> PageRow.isIn(word, line)));
    }

    private void end() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
        Logging.configure("error", "console");
        Folders.delete(folder);
    }
}
