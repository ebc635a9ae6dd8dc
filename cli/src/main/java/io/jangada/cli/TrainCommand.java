// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs three members under load in this process, so that the JVM can record the classes that they load and the methods that they use most.
 * Afterwards it runs {@link TrainClientCommand} in a process of its own. Only the build runs this command.
 */
@Command(name = "train", hidden = true)
final class TrainCommand implements Callable<Integer> {
    /** Enough for the JVM to compile the methods of the JSON API. */
    private static final int JSON_CALLS = 150;

    /** A number, not a time: so the recorded methods hardly depend on the speed of the building machine. */
    @Option(names = "--puts", defaultValue = "15000")
    private int puts;

    @Override
    public Integer call() throws Exception {
        Logging.configure("info", "json");
        OldGeneration.collectWhenDoubled(); // A server needs its classes, too.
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
            TrainLoad.run(endpoints, puts);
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
                KVGrpc.newBlockingStub(channel).put(
                        PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build());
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
        // The recording JVM is slow, and the building machine may be busy.
        commands.environment().put("JANGADA_COMMAND_TIMEOUT", "5m");
        commands.environment().put("JANGADA_DIAL_TIMEOUT", "5m");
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
        for (int i = 0; i < JSON_CALLS; i++) {
            post(member + "/v3/kv/put");
            post(member + "/v3/kv/range");
        }
    }

    private static void post(String url) throws IOException {
        var call = (HttpURLConnection) URI.create(url).toURL().openConnection();
        call.setDoOutput(true);
        call.getOutputStream().write("{\"key\": \"a2V5\"}".getBytes(StandardCharsets.UTF_8));
        try (InputStream body = call.getInputStream()) {
            body.readAllBytes();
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
