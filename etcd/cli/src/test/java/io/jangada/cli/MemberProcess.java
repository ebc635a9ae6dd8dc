// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A member that runs as a real process of the built distribution, with a connection to it. */
final class MemberProcess implements AutoCloseable {
    /** Turns off the JVM's second compiler. Most tests end before its code would be worth the effort. */
    static final String JAVA_OPTIONS = "-XX:TieredStopAtLevel=1";

    private final List<String> command;
    private final Path log;
    private final String clientEndpoint;
    private final Path dataDir;
    private final ManagedChannel channel;
    private @Nullable Process process;
    /** The limit on open files; 0 for the limit of this process. */
    private int openFilesMax;

    private final Transport transport;
    private final Map<String, String> environment = new HashMap<>(
            Map.of("JANGADA_JAVA_OPTS", JAVA_OPTIONS));

    private MemberProcess(List<String> command, String clientEndpoint, Path dataDir, Path log,
            Transport transport) {
        this.transport = transport;
        this.command = command;
        this.clientEndpoint = clientEndpoint;
        this.dataDir = dataDir;
        this.log = log;
        channel = transport.channel().apply(clientEndpoint);
    }

    /** Creates the member's data directory from {@code snapshot} with the given {@code options}, and waits for the result. */
    Program.Result restore(Path snapshot, String... options)
            throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(
                List.of("snapshot", "restore", snapshot.toString()));
        for (String flag : List.of("--name", "--data-dir", "--initial-cluster",
                "--initial-advertise-peer-urls")) {
            arguments.addAll(List.of(flag, command.get(command.indexOf(flag) + 1)));
        }
        arguments.addAll(List.of(options));
        return Program.here(arguments.toArray(new String[0]));
    }

    static MemberProcess of(DemoMember.Address address, List<DemoMember.Address> all, Path folder,
            List<String> options, Transport transport) {
        String clientEndpoint = address.clientEndpoint();
        Path dataDir = folder.resolve(address.name());
        String cluster = String.join(",",
                all.stream().map(each -> each.name() + "=" + transport.url(each.peerUrl()))
                        .toList());
        List<String> command = new ArrayList<>(
                List.of(Program.path(), "server", "--name", address.name(),
                        "--data-dir", dataDir.toString(),
                        "--listen-client-urls", transport.url(clientEndpoint),
                        "--advertise-client-urls", transport.url(clientEndpoint),
                        "--listen-peer-urls", transport.url(address.peerUrl()),
                        "--initial-advertise-peer-urls", transport.url(address.peerUrl())));
        if (options.stream().noneMatch(option -> option.startsWith("--discovery-"))) {
            command.addAll(List.of("--initial-cluster", cluster));
        }
        command.addAll(options);
        command.addAll(transport.options());
        return new MemberProcess(command, clientEndpoint, dataDir,
                folder.resolve(address.name() + ".log"), transport);
    }

    /**
     * A stopped copy of this stopped member, with a copy of its directory in {@code folder}. The copy listens at another address, but
     * advertises the address of this one.
     */
    MemberProcess copy(DemoMember.Address elsewhere, Path folder) throws IOException {
        assertThat(isAlive()).isFalse();
        Path copied = folder.resolve(dataDir.getFileName());
        try (var files = Files.walk(dataDir)) {
            for (Path file : files.toList()) {
                Files.copy(file, copied.resolve(dataDir.relativize(file)));
            }
        }
        List<String> other = new ArrayList<>(command);
        set(other, "--data-dir", copied.toString());
        set(other, "--listen-client-urls", transport.url(elsewhere.clientEndpoint()));
        set(other, "--advertise-client-urls", transport.url(elsewhere.clientEndpoint()));
        set(other, "--listen-peer-urls", transport.url(elsewhere.peerUrl()));
        return new MemberProcess(other, elsewhere.clientEndpoint(), copied,
                folder.resolve(dataDir.getFileName() + ".log"), transport);
    }

    private static void set(List<String> command, String flag, String value) {
        command.set(command.indexOf(flag) + 1, value);
    }

    /** Uses {@code launcher}, the {@code bin/jangada} of a distribution, for all further starts. */
    void launcher(Path launcher) {
        command.set(0, launcher.toString());
    }

    /** Sets the environment variable {@code name} for all further starts. */
    void environment(String name, String value) {
        environment.put(name, value);
    }

    /** Limits the open files and sockets to {@code count} for all further starts. */
    void openFilesMax(int count) {
        openFilesMax = count;
    }

    void start() throws IOException {
        assertThat(isAlive()).isFalse();
        List<String> limited = new ArrayList<>(command);
        if (openFilesMax > 0) {
            limited.addAll(0, List.of("sh", "-c", "ulimit -n " + openFilesMax + "; exec \"$@\"",
                    "sh"));
        }
        ProcessBuilder builder = new ProcessBuilder(limited).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().putAll(environment);
        process = builder.start();
        // The new process has the old address. Without this, the channel would wait for its back-off.
        channel.resetConnectBackoff();
    }

    boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** Kills the process with SIGKILL, and waits until it has ended. */
    void kill() throws InterruptedException {
        running().destroyForcibly();
        awaitExit();
    }

    /** Stops the process with SIGTERM, and waits until it has ended. Returns the exit code. */
    int stop() throws InterruptedException {
        running().destroy();
        return awaitExit();
    }

    /** Waits until the process has ended. Returns the exit code. */
    int awaitExit() throws InterruptedException {
        assertThat(running().waitFor(60, TimeUnit.SECONDS)).as("ends within 60 s").isTrue();
        return running().exitValue();
    }

    /** Waits until the process has ended, but no longer than {@code span}. */
    boolean endsWithin(Duration span) throws InterruptedException {
        return running().waitFor(span.toNanos(), TimeUnit.NANOSECONDS);
    }

    void signal(String name) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("kill", "-" + name, Long.toString(running().pid())).start()
                .waitFor()).isZero();
    }

    private Process running() {
        if (process == null) {
            throw new IllegalStateException("not started: " + clientEndpoint);
        }
        return process;
    }

    /** The process ID. */
    long pid() {
        return running().pid();
    }

    String clientEndpoint() {
        return clientEndpoint;
    }

    /** The URL for the other members. */
    String peerUrl() {
        return command.get(command.indexOf("--listen-peer-urls") + 1);
    }

    Path dataDir() {
        return dataDir;
    }

    String logged() {
        try {
            return Files.exists(log) ? Files.readString(log) : "";
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Whether the member has ever logged that it is ready. */
    boolean isReady() {
        return logged().contains("ready to serve client requests");
    }

    /** The last lines of the member's log, for the text of a failure. */
    String lastLogged() {
        List<String> lines = logged().lines().toList();
        return clientEndpoint + (isAlive() ? " runs" : " has ended") + ":\n" + String.join("\n",
                lines.subList(Math.max(0, lines.size() - 40), lines.size()));
    }

    /** The member's status; empty if it does not answer within a second. */
    Optional<StatusResponse> status() {
        try {
            return Optional.of(
                    MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.SECONDS)
                            .status(StatusRequest.getDefaultInstance()));
        } catch (StatusRuntimeException ignored) {
            return Optional.empty();
        }
    }

    /** The member's ID. */
    long id() {
        return maintenance().status(StatusRequest.getDefaultInstance()).getHeader().getMemberId();
    }

    boolean leads() {
        return status()
                .filter(s -> s.getLeader() != 0 && s.getLeader() == s.getHeader().getMemberId())
                .isPresent();
    }

    /** The connection to the member, for other stubs. */
    ManagedChannel channel() {
        return channel;
    }

    /** A stub for reads and writes. Each call ends after {@code timeoutMillis}. */
    KVGrpc.KVBlockingStub kv(long timeoutMillis) {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(timeoutMillis,
                TimeUnit.MILLISECONDS);
    }

    MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
        return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        if (process != null) {
            process.destroyForcibly();
        }
    }
}
