// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.torture;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.MemberUrls;
import io.jangada.server.config.FlagValues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A member that runs as a process, and a connection that sends each request only once. Thread-safe: its monitor keeps the thread that
 * makes faults from starting the process after the run has ended.
 */
final class Member implements AutoCloseable {
    private static final long STATUS_MILLIS_MAX = 1_000;
    private static final int LOG_LINES = 5;

    private final String name;
    private final List<String> command;
    private final Path dataFolder;
    private final Path log;
    private final ManagedChannel channel;
    private final LoggedProcess process;
    private boolean closed;

    /**
     * A member that is not started yet.
     *
     * @param command the command that starts it
     * @param dataFolder the folder for its data
     * @param log the file for its output
     */
    Member(MemberUrls urls, List<String> command, Path dataFolder, Path log) {
        name = urls.name();
        this.command = List.copyOf(command);
        this.dataFolder = dataFolder;
        this.log = log;
        process = LoggedProcess.atFullSpeed(log);
        FlagValues.removeFrom(process.environment());
        // A variable and no flag: etcd 3.4 refuses the flag, but only warns of the variable.
        process.environment().put("ETCD_SNAPSHOT_CATCHUP_ENTRIES", Cluster.SNAPSHOT_COUNT);
        channel = NettyChannelBuilder.forTarget(urls.endpoint()).usePlaintext()
                .disableRetry().maxInboundMessageSize(Integer.MAX_VALUE).build();
    }

    String name() {
        return name;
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
    synchronized void start(List<String> before) throws IOException {
        if (!closed && !process.isAlive()) {
            process.start(before, command).process().getOutputStream().close();
        }
    }

    /** Kills the process and its children with SIGKILL, and waits until the process has ended. */
    void kill() throws InterruptedException {
        if (process.isAlive()) {
            process.kill();
            process.process().waitFor();
        }
    }

    /** Sends a signal, STOP or CONT, to the process and its children. */
    void signal(String signal) throws IOException, InterruptedException {
        process.signalAll(signal);
    }

    /** The process, if it is running. */
    Optional<ProcessHandle> process() {
        return process.isAlive() ? Optional.of(process.process().toHandle()) : Optional.empty();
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
        } catch (StatusRuntimeException _) {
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
        } catch (IOException | UncheckedIOException _) {
            return "(no log at " + log + ")";
        }
    }

    /** Kills the process with SIGKILL. It cannot be started again. */
    @Override
    public synchronized void close() {
        closed = true;
        process.kill();
        channel.shutdownNow();
    }
}
