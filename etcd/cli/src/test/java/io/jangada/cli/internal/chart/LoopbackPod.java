// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.MemberUrls;
import io.jangada.harness.Polling;
import io.jangada.server.EtcdServer;
import io.jangada.server.StartException;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.internal.health.MemberView;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A pod of the release {@code db} in this JVM. As in Kubernetes, all pods have the same ports, and each has its own address. */
final class LoopbackPod {
    private final String name;
    private final String address;
    private final int clientPort;
    private final int peerPort;
    private final int metricsPort;
    private final Path volume;
    private final StandInApi api;
    private CompletableFuture<EtcdServer> member = new CompletableFuture<>();
    private @Nullable Thread starter;

    LoopbackPod(int ordinal, List<Integer> ports, Path folder, StandInApi api) {
        this.api = api;
        name = "db-" + ordinal;
        address = address(ordinal);
        clientPort = ports.get(0);
        peerPort = ports.get(1);
        metricsPort = ports.get(2);
        volume = folder.resolve(name);
    }

    /** The lines of a hosts file for {@code count} pods. */
    static List<String> hosts(int count) {
        return Stream.concat(Stream.of("127.0.0.1 localhost"),
                IntStream.range(0, count).mapToObj(i -> address(i) + " db-" + i + ".test"))
                .toList();
    }

    private static String address(int ordinal) {
        return "127.0.0." + (ordinal + 1);
    }

    String peerUrl() {
        return "http://" + name + ".test:" + peerPort;
    }

    String endpoint() {
        return address + ":" + clientPort;
    }

    PodStart prepare(String dataDir, String... moreFlags) throws Exception {
        var urls = new MemberUrls(name, "http://" + endpoint(), peerUrl(),
                "http://" + address + ":" + peerPort);
        List<String> flags = urls.flags(volume.resolve(dataDir), List.of(urls));
        flags.add("--listen-metrics-urls=http://" + address + ":" + metricsPort);
        flags.addAll(List.of(moreFlags));
        return new PodStart(FlagValues.of(FlagArguments.parse(flags), Map.of()),
                api.environment(volume));
    }

    /** Returns at once. The member starts when {@link PodStart} allows it. */
    void start(String dataDir, String... moreFlags) throws Exception {
        PodStart start = prepare(dataDir, moreFlags);
        member = new CompletableFuture<>();
        starter = Thread.ofPlatform().daemon().start(() -> {
            try {
                member.complete(EtcdServer.start(start.awaitConfig()));
            } catch (ConfigException | StartException | RuntimeException failed) {
                member.completeExceptionally(failed);
            }
        });
    }

    /** Answers like a pod that agrees to {@code proposal}, and is slow to start its member. */
    WaitingPort agree(String proposal) throws IOException {
        var port = new WaitingPort(name, new InetSocketAddress(address, metricsPort));
        port.propose(proposal);
        return port;
    }

    /** Waits until the pod gives {@code reason}, and returns its proposal. */
    String awaitWaiting(String reason) {
        Polling.until(() -> reason + " in " + report(), Polling.PATIENCE, () -> {
            assertThat(member).as(name + " must wait: " + reason).isNotDone();
            return report() instanceof PodReport.Empty empty && empty.waiting().contains(reason);
        });
        assertThat(List.of(status("/livez"), status("/readyz"))).containsOnly(503);
        return ((PodReport.Empty) report()).proposal();
    }

    /** The first view that the member shows. */
    MemberView awaitView() {
        while (true) {
            assertThat(member).isNotCompletedExceptionally();
            if (report() instanceof PodReport.Member(var view)) {
                return view;
            }
            Polling.until(() -> "a member in " + report(), Polling.PATIENCE, member::isDone);
        }
    }

    MemberView awaitReady() {
        awaitView();
        Polling.until(() -> "readiness of " + report(), Polling.PATIENCE,
                () -> status("/readyz") == 200);
        return awaitView();
    }

    void stop() throws InterruptedException {
        requireNonNull(starter).interrupt();
        starter.join();
        if (!member.isCompletedExceptionally()) {
            member.join().closeNow();
        }
    }

    private PodReport report() {
        return PodReport.ask(name, address, metricsPort);
    }

    private int status(String path) {
        try {
            var call = (HttpURLConnection) URI
                    .create("http://" + address + ":" + metricsPort + path).toURL()
                    .openConnection(Proxy.NO_PROXY);
            try {
                return call.getResponseCode();
            } finally {
                call.disconnect();
            }
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }
}
