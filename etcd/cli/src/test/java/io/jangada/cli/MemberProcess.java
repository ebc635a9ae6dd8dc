// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.cli.demo.DemoMember;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.MemberUrls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A member that runs as a real process of the built distribution, with a connection to it. */
final class MemberProcess implements AutoCloseable {
    static final String JAVA_OPTIONS = LoggedProcess.JAVA_OPTIONS;

    private static final Duration CALL_MAX = Duration.ofMinutes(1);

    private final MemberUrls urls;
    private final List<MemberUrls> initialCluster;
    private final Path dataDir;
    private final List<String> options;
    private final Transport transport;
    private final LoggedProcess process;
    private final ManagedChannel channel;
    private List<String> wrapper = List.of();
    private String launcher = Program.path();
    private boolean isFrozen;

    private MemberProcess(MemberUrls urls, List<MemberUrls> initialCluster, Path folder,
            List<String> options, Transport transport) {
        this.urls = urls;
        this.initialCluster = initialCluster;
        this.options = List.copyOf(options);
        this.transport = transport;
        dataDir = folder.resolve(urls.name());
        process = new LoggedProcess(folder.resolve(urls.name() + ".log"));
        channel = transport.channel().apply(urls.endpoint());
    }

    static MemberProcess of(DemoMember.Address address, List<DemoMember.Address> all, Path folder,
            List<String> options, Transport transport) {
        boolean discovers = options.stream().anyMatch(option -> option.startsWith("--discovery-"));
        return new MemberProcess(urls(address, transport),
                discovers ? List.of() : all.stream().map(each -> urls(each, transport)).toList(),
                folder, options, transport);
    }

    private static MemberUrls urls(DemoMember.Address address, Transport transport) {
        return new MemberUrls(address.name(), transport.url(address.clientEndpoint()),
                transport.peerUrl(address.peerUrl()));
    }

    /** Creates the member's data directory from {@code snapshot} with the given {@code options}, and waits for the result. */
    Program.Result restore(Path snapshot, String... options)
            throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(
                List.of("snapshot", "restore", snapshot.toString()));
        arguments.addAll(urls.restoreFlags(dataDir, initialCluster));
        arguments.addAll(List.of(options));
        return Program.here(arguments.toArray(new String[0]));
    }

    /**
     * A stopped copy of this stopped member, with a copy of its directory in {@code folder}. The copy listens at another address, but
     * advertises the address of this one.
     */
    MemberProcess copy(DemoMember.Address elsewhere, Path folder) throws IOException {
        assertThat(isAlive()).isFalse();
        try (var files = Files.walk(dataDir)) {
            for (Path file : files.toList()) {
                Files.copy(file, folder.resolve(urls.name()).resolve(dataDir.relativize(file)));
            }
        }
        MemberUrls other = urls(elsewhere, transport);
        List<String> flags = new ArrayList<>(options);
        flags.add("--initial-advertise-peer-urls=" + urls.peerUrl());
        return new MemberProcess(new MemberUrls(urls.name(), other.clientUrl(), other.peerUrl()),
                initialCluster, folder, flags, transport);
    }

    /** Uses {@code launcher}, the {@code bin/jangada} of a distribution, for all further starts. */
    void launcher(Path launcher) {
        this.launcher = launcher.toString();
    }

    /** Puts {@code command} before the launcher for all further starts. The launcher must replace that command's process. */
    void wrapper(String... command) {
        wrapper = List.of(command);
    }

    /** Sets the environment variable {@code name} for all further starts. */
    void environment(String name, String value) {
        process.environment().put(name, value);
    }

    /** Limits the open files and sockets to {@code count} for all further starts. */
    void openFilesMax(int count) {
        wrapper("sh", "-c", "ulimit -n " + count + "; exec \"$@\"", "sh");
    }

    void start() throws IOException {
        List<String> program = new ArrayList<>(wrapper);
        program.addAll(List.of(launcher, "server"));
        List<String> flags = urls.flags(dataDir, initialCluster);
        flags.addAll(options);
        flags.addAll(transport.options());
        process.start(program, flags);
        isFrozen = false;
        // The new process has the old address. Without this, the channel would wait for its back-off.
        channel.resetConnectBackoff();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Kills the process with SIGKILL, and waits until it has ended. */
    void kill() throws InterruptedException {
        process.close();
    }

    /** Stops the process with SIGTERM, and waits until it has ended. Returns the exit code. */
    int stop() throws InterruptedException {
        return process.stop();
    }

    /** Waits until the process has ended. Returns the exit code. */
    int awaitExit() throws InterruptedException {
        return process.awaitExit();
    }

    /** Waits until the process has ended, but no longer than {@code span}. */
    boolean endsWithin(Duration span) throws InterruptedException {
        return process.process().waitFor(span.toNanos(), TimeUnit.NANOSECONDS);
    }

    void signal(String name) throws IOException, InterruptedException {
        process.signal(name);
        isFrozen = name.equals("STOP") || (isFrozen && !name.equals("CONT"));
    }

    long pid() {
        return process.process().pid();
    }

    String clientEndpoint() {
        return urls.endpoint();
    }

    /** The URL for the other members. */
    String peerUrl() {
        return urls.peerUrl();
    }

    Path dataDir() {
        return dataDir;
    }

    String logged() {
        return process.logged();
    }

    /** Waits until the member has logged {@code words} since its last start. Fails at once if it ends without them. */
    void awaitLogged(String words) {
        process.says(words);
    }

    /** Whether the member has ever logged that it is ready. */
    boolean isReady() {
        return logged().contains(LoggedProcess.READY);
    }

    /** The last lines of the member's log, for the text of a failure. */
    String lastLogged() {
        return process.lastLogged();
    }

    /** The member's status; empty if the member is frozen or does not serve. Waits for a member that is only slow. */
    Optional<StatusResponse> status() {
        try {
            return isFrozen
                    ? Optional.empty()
                    : Optional.of(maintenance().status(StatusRequest.getDefaultInstance()));
        } catch (StatusRuntimeException _) {
            channel.resetConnectBackoff(); // Else the next calls would fail for seconds, even if the member serves.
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
        return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_MAX);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        process.close();
    }
}
