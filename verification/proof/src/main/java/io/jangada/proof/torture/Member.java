// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.torture;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.server.config.FlagValues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A member that runs as a process, and a connection that sends each request only once. A lock guards the process, because the thread that
 * makes faults and the end of the run both change it. Everything else is immutable or thread-safe.
 */
final class Member implements AutoCloseable {
    private static final long STATUS_MILLIS_MAX = 1_000;
    private static final int LOG_LINES = 5;

    /**
     * Where a member listens on loopback.
     *
     * @param name the member's name
     * @param clientPort the port for clients
     * @param peerPort the port to which the member's proxy connects
     */
    record Address(String name, int clientPort, int peerPort) {
        String clientUrl() {
            return "http://127.0.0.1:" + clientPort;
        }
    }

    private final Address address;
    private final List<String> command;
    private final Path dataFolder;
    private final Path log;
    private final ManagedChannel channel;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable Process process;
    private boolean closed;

    /**
     * A member that is not started yet.
     *
     * @param command the command that starts it
     * @param dataFolder the folder for its data
     * @param log the file for its output
     */
    Member(Address address, List<String> command, Path dataFolder, Path log) {
        this.address = address;
        this.command = List.copyOf(command);
        this.dataFolder = dataFolder;
        this.log = log;
        channel = NettyChannelBuilder.forAddress("127.0.0.1", address.clientPort()).usePlaintext()
                .disableRetry().maxInboundMessageSize(Integer.MAX_VALUE).build();
    }

    String name() {
        return address.name();
    }

    Path dataFolder() {
        return dataFolder;
    }

    ManagedChannel channel() {
        return channel;
    }

    /** Starts the process unless it is running. */
    void start() throws IOException {
        start(List.of());
    }

    /**
     * Starts the process unless it is running.
     *
     * @param before a program, with its arguments, that runs the member's command
     */
    void start(List<String> before) throws IOException {
        List<String> all = new ArrayList<>(before);
        all.addAll(command);
        lock.lock();
        try {
            if (!closed && (process == null || !process.isAlive())) {
                ProcessBuilder builder = new ProcessBuilder(all).redirectErrorStream(true)
                        .redirectInput(Path.of("/dev/null").toFile())
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
                FlagValues.removeFrom(builder.environment());
                // A variable and no flag: etcd 3.4 refuses the flag, but only warns of the variable.
                builder.environment().put("ETCD_SNAPSHOT_CATCHUP_ENTRIES", Cluster.SNAPSHOT_COUNT);
                process = builder.start();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Kills the process and its children with SIGKILL, and waits until the process has ended. */
    void kill() throws InterruptedException {
        Optional<ProcessHandle> present = process();
        if (present.isPresent()) {
            List<ProcessHandle> all = new ArrayList<>(present.get().descendants().toList());
            all.add(present.get());
            all.forEach(ProcessHandle::destroyForcibly);
            Process gone;
            lock.lock();
            try {
                gone = process;
            } finally {
                lock.unlock();
            }
            if (gone != null) {
                gone.waitFor();
            }
        }
    }

    /** Sends a signal, STOP or CONT, to the process and its children. */
    void signal(String name) throws IOException, InterruptedException {
        Optional<ProcessHandle> present = process();
        if (present.isPresent()) {
            List<String> kill = new ArrayList<>(List.of("kill", "-" + name));
            kill.add(Long.toString(present.get().pid()));
            present.get().descendants().forEach(child -> kill.add(Long.toString(child.pid())));
            new ProcessBuilder(kill).redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD).start().waitFor();
        }
    }

    /** The process, if it is running. */
    Optional<ProcessHandle> process() {
        lock.lock();
        try {
            return Optional.ofNullable(process).filter(Process::isAlive).map(Process::toHandle);
        } finally {
            lock.unlock();
        }
    }

    boolean isAlive() {
        return process().isPresent();
    }

    /** The member's status; empty if it does not answer within a second. */
    Optional<StatusResponse> status() {
        try {
            return Optional.of(MaintenanceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(STATUS_MILLIS_MAX, TimeUnit.MILLISECONDS)
                    .status(StatusRequest.getDefaultInstance()));
        } catch (StatusRuntimeException ignored) {
            channel.resetConnectBackoff();
            return Optional.empty();
        }
    }

    /** Whether the member says that it is the leader. */
    boolean leads() {
        return status().filter(status -> status.getLeader() != 0
                && status.getLeader() == status.getHeader().getMemberId()).isPresent();
    }

    /** The last lines of the member's log. */
    String lastLogged() {
        try (var lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            List<String> all = lines.toList();
            return String.join("\n", all.subList(Math.max(0, all.size() - LOG_LINES), all.size()));
        } catch (IOException | UncheckedIOException ignored) {
            return "(no log at " + log + ")";
        }
    }

    /** Kills the process with SIGKILL. It cannot be started again. */
    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            if (process != null) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        } finally {
            lock.unlock();
        }
        channel.shutdownNow();
    }
}
