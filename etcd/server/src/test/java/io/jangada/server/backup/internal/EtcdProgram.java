// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.backup.internal;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** A process of the real etcd. */
final class EtcdProgram implements AutoCloseable {
    private final Process process;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();

    /** A member of a cluster on loopback. Both programs run it with the same flags. */
    record Place(String name, int clientPort, int peerPort) {
        String clientUrl() {
            return "http://127.0.0.1:" + clientPort;
        }

        String peerUrl() {
            return "http://127.0.0.1:" + peerPort;
        }

        List<String> flags(Path folder, List<Place> cluster) {
            boolean isAlone = cluster.size() == 1;
            return List.of("--name=" + name, "--data-dir=" + folder.resolve(name),
                    "--listen-client-urls=" + clientUrl(), "--advertise-client-urls=" + clientUrl(),
                    "--listen-peer-urls=" + peerUrl(), "--initial-advertise-peer-urls=" + peerUrl(),
                    "--initial-cluster="
                            + cluster.stream().map(one -> one.name + "=" + one.peerUrl())
                                    .collect(Collectors.joining(",")),
                    "--heartbeat-interval=" + (isAlone ? 10 : 30),
                    "--election-timeout=" + (isAlone ? 100 : 300), "--bcrypt-cost=4",
                    "--max-learners=2");
        }
    }

    EtcdProgram(String program, List<String> flags, List<String> more) throws IOException {
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(flags);
        command.addAll(more);
        process = new ProcessBuilder(command).redirectErrorStream(true).start();
        Thread.ofPlatform().daemon().start(this::readLog);
    }

    private void readLog() {
        StringBuilder log = new StringBuilder("etcd has ended:");
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.contains("ready to serve client requests")) {
                    ready.complete(null);
                } else if (!ready.isDone()) {
                    log.append('\n').append(line);
                }
            }
        } catch (IOException killed) {
            log.append('\n').append(killed);
        }
        ready.completeExceptionally(new IOException(log.toString()));
    }

    /** Completes when the member has applied its log and serves clients. */
    CompletableFuture<Void> ready() {
        return ready;
    }

    /** Kills the process with SIGKILL, and waits for its end. */
    @Override
    public void close() {
        var ignored = process.destroyForcibly().onExit().join();
    }
}
