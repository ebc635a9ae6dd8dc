// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.cli.client.EtcdClient;
import io.jangada.cli.log.Logging;
import io.jangada.server.EtcdServer;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerFlags;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs three members under load in this process, so that the JVM can record the classes that they load and the methods that they use most.
 * Afterwards it runs {@link TrainClientCommand} in a process of its own. Only the build runs this command.
 */
@Command(name = "train", hidden = true)
final class TrainCommand implements Callable<Integer> {
    private static final int CLIENTS = 16;
    private static final Duration LOAD_MAX = Duration.ofSeconds(40);
    private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);

    /** A number, not a time: so the recorded methods hardly depend on the speed of the building machine. */
    @Option(names = "--puts", defaultValue = "5000")
    private int puts;

    @Override
    public Integer call() throws Exception {
        Logging.configure("info", "json");
        Path folder = Files.createTempDirectory("jangada-train");
        try {
            train(folder);
        } finally {
            delete(folder);
        }
        return 0;
    }

    private void train(Path folder) throws Exception {
        List<DemoMember.Address> addresses = DemoPorts.any();
        List<String> endpoints = addresses.stream().map(DemoMember.Address::clientEndpoint)
                .toList();
        var servers = new ArrayList<EtcdServer>();
        try {
            for (DemoMember.Address address : addresses) {
                List<String> flags = DemoMember.flags(folder, address, addresses);
                servers.add(EtcdServer.start(ServerFlags
                        .config(FlagValues.of(FlagArguments.parse(flags), Map.of()))));
            }
            for (EtcdServer server : servers) {
                server.ready().get(5, TimeUnit.MINUTES);
            }
            load(endpoints);
            http("http://" + endpoints.getFirst());
            trainTls(folder.resolve("tls"), endpoints);
        } finally {
            servers.forEach(EtcdServer::close);
        }
    }

    /* Records the classes of TLS, and then those of the client. A member needs both ends of the handshake, since it dials its peers. */
    private static void trainTls(Path folder, List<String> endpoints) throws Exception {
        List<String> flags = List.of("--data-dir", folder.toString(), "--auto-tls",
                "--listen-client-urls", "https://127.0.0.1:0", "--advertise-client-urls",
                "https://127.0.0.1:1", "--listen-peer-urls", "http://127.0.0.1:0");
        try (EtcdServer server = EtcdServer.start(
                ServerFlags.config(FlagValues.of(FlagArguments.parse(flags), Map.of())))) {
            server.ready().get(5, TimeUnit.MINUTES);
            ManagedChannel channel = NettyChannelBuilder
                    .forAddress(server.clientAddresses().getFirst())
                    .sslContext(GrpcSslContexts.forClient()
                            .trustManager(InsecureTrustManagerFactory.INSTANCE).build())
                    .build();
            try {
                KVGrpc.newBlockingStub(channel).put(PutRequest.newBuilder().setKey(VALUE).build());
            } finally {
                channel.shutdownNow();
            }
            clientCommands(endpoints,
                    "https://127.0.0.1:" + server.clientAddresses().getFirst().getPort(),
                    folder.resolve("fixtures").resolve("client"));
        }
    }

    private static void clientCommands(List<String> endpoints, String tlsEndpoint, Path keyFolder)
            throws IOException, InterruptedException {
        Path program = Path.of(System.getProperty("jangada.home", "."), "bin", "jangada");
        ProcessBuilder commands = new ProcessBuilder(program.toString(), "train-client",
                tlsEndpoint, keyFolder.toString())
                .inheritIO();
        commands.environment().put("JANGADA_ENDPOINTS", String.join(",", endpoints));
        int exitCode = commands.start().waitFor();
        if (exitCode != 0) {
            throw new IllegalStateException("client commands ended with " + exitCode);
        }
    }

    private static void http(String member) throws IOException {
        for (String path : List.of("/health", "/version", "/metrics")) {
            try (InputStream body = URI.create(member + path).toURL().openStream()) {
                body.readAllBytes();
            }
        }
        var range = (HttpURLConnection) URI.create(member + "/v3/kv/range").toURL()
                .openConnection();
        range.setDoOutput(true);
        range.getOutputStream().write("{\"key\": \"a2V5\"}".getBytes(StandardCharsets.UTF_8));
        try (InputStream body = range.getInputStream()) {
            body.readAllBytes();
        }
    }

    private void load(List<String> endpoints) {
        long end = System.nanoTime() + LOAD_MAX.toNanos();
        var left = new AtomicInteger(puts);
        try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
            for (int i = 0; i < CLIENTS; i++) {
                int client = i;
                clients.execute(
                        () -> requests(endpoints.get(client % endpoints.size()), client, left,
                                end));
            }
        }
    }

    private static void requests(String endpoint, int client, AtomicInteger left, long end) {
        try (var etcd = new EtcdClient(List.of(endpoint), 5_000)) {
            for (int i = 0; left.getAndDecrement() > 0 && System.nanoTime() - end < 0; i++) {
                ByteString key = ByteString.copyFromUtf8("key-" + client + "-" + i % 500);
                etcd.kv().put(PutRequest.newBuilder().setKey(key).setValue(VALUE).build());
                if (i % 4 == 0) {
                    etcd.kv().range(RangeRequest.newBuilder().setKey(key).build());
                    etcd.kv().range(
                            RangeRequest.newBuilder().setKey(key).setSerializable(true).build());
                }
            }
        }
    }

    private static void delete(Path folder) throws IOException {
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
