// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.backend.BackendException;
import io.jangada.server.config.ServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests one member in this process, on free ports, with real sockets and files. */
class EtcdServerTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @Test
    void servesGrpcAndHttpOnOnePort() throws Exception {
        try (EtcdServer server = start("data", "token")) {
            try (var client = new Client(server)) {
                var kv = KVGrpc.newBlockingStub(client.channel);
                long revision = kv.put(PutRequest.newBuilder().setKey(utf8("k"))
                        .setValue(utf8("v")).build()).getHeader().getRevision();
                var read = kv.range(RangeRequest.newBuilder().setKey(utf8("k")).build());
                assertThat(revision).isEqualTo(2);
                assertThat(read.getKvs(0).getValue()).isEqualTo(utf8("v"));
            }
            HttpResponse<String> health = http(server, "/health");
            assertThat(health.statusCode()).isEqualTo(200);
            assertThat(health.body()).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
        }
    }

    /** etcd's clients give up a watch that the server cancels. After a lost connection, they continue it at another member. */
    @Test
    void stoppingMemberClosesTheConnectionsOfItsClients() throws Exception {
        EtcdServer server = start("data", "token");
        try (var client = new Client(server)) {
            var watch = WatchGrpc.newBlockingV2Stub(client.channel).watch();
            try (server) {
                watch.write(WatchRequest.newBuilder().setCreateRequest(
                        WatchCreateRequest.newBuilder().setKey(utf8("k"))).build());
                assertThat(watch.read()).matches(WatchResponse::getCreated);
            }
            assertThatThrownBy(watch::read).isInstanceOfSatisfying(StatusException.class,
                    lost -> assertThat(lost.getStatus().getCode())
                            .isEqualTo(Status.Code.UNAVAILABLE));
        }
    }

    @Test
    void metricsHaveTheNamesOfEtcd() throws Exception {
        try (EtcdServer server = start("data", "token"); var client = new Client(server)) {
            var _ = KVGrpc.newBlockingStub(client.channel).put(PutRequest.newBuilder()
                    .setKey(utf8("k")).build());
            String metrics;
            do { // JUnit's time limit ends this. The member counts a call after its answer.
                metrics = http(server, "/metrics").body();
            } while (!metrics.contains("grpc_server_handled_total{grpc_code=\"OK\","
                    + "grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\","
                    + "grpc_type=\"unary\"} 1\n"));
            assertThat(metrics.lines())
                    .contains("# TYPE etcd_server_proposals_committed_total gauge",
                            "etcd_server_has_leader 1", "etcd_server_is_leader 1",
                            "etcd_debugging_mvcc_current_revision 2")
                    .anyMatch(line -> line.startsWith("process_cpu_seconds_total "));
        }
    }

    @Test
    void restartKeepsAcknowledgedWrites() throws Exception {
        try (EtcdServer server = start("data", "token"); var client = new Client(server)) {
            var _ = KVGrpc.newBlockingStub(client.channel).put(PutRequest.newBuilder()
                    .setKey(utf8("k")).setValue(utf8("v")).build());
        }
        try (EtcdServer server = start("data", "token"); var client = new Client(server)) {
            var read = KVGrpc.newBlockingStub(client.channel)
                    .range(RangeRequest.newBuilder().setKey(utf8("k")).build());
            assertThat(read.getKvs(0).getModRevision()).isEqualTo(2);
        }
    }

    /** A member update has changed the peer URL, and the new one uses TLS. The rest of the configuration is as at the first start. */
    @Test
    void memberWithDataIgnoresTheInitialCluster() throws Exception {
        start("data", "token").close();
        EtcdServer.start(config("data", "token").initialAdvertisePeerUrls("http://127.0.0.1:3")
                .initialCluster("m=https://127.0.0.1:2,m=https://127.0.0.1:2").build()).close();
    }

    @Test
    void firstStartChecksTheInitialClusterBeforeItListens() throws Exception {
        try (var busy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ServerConfig config = config("data", "token")
                    .listenClientUrls("http://127.0.0.1:" + busy.getLocalPort())
                    .initialCluster("other=http://127.0.0.1:2").build();
            assertThatThrownBy(() -> EtcdServer.start(config)).isInstanceOf(StartException.class)
                    .hasMessage(
                            "--initial-cluster does not name this member, \"m\": add the member to the list, or correct --name");
        }
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void unknownMethodIsNamedInTheError() throws Exception {
        try (EtcdServer server = start("data", "token"); var client = new Client(server)) {
            var unheardOf = KVGrpc.getPutMethod().toBuilder()
                    .setFullMethodName("etcdserverpb.KV/Unheard").build();
            assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(client.channel, unheardOf,
                    CallOptions.DEFAULT, PutRequest.getDefaultInstance()))
                    .isInstanceOfSatisfying(StatusRuntimeException.class, refused -> {
                        assertThat(refused.getStatus().getCode())
                                .isEqualTo(Status.Code.UNIMPLEMENTED);
                        assertThat(refused).hasMessageContaining("KV/Unheard")
                                .hasMessageContaining("Jangada");
                    });
        }
    }

    @Test
    void logOfAnotherClusterIsRefused() throws Exception {
        start("one", "one").close();
        start("other", "other").close();
        Path wal = folder.resolve("one/member/wal");
        Files.move(wal, folder.resolve("kept"));
        Files.move(folder.resolve("other/member/wal"), wal);

        assertThatThrownBy(() -> start("one", "one")).isInstanceOf(StartException.class)
                .hasMessageContaining("belongs to cluster").message().hasLineCount(1);

        Files.move(wal, folder.resolve("other/member/wal"));
        Files.move(folder.resolve("kept"), wal);
        start("one", "one").close();
    }

    @Test
    void impossibleWalDirectoryIsRefusedBeforeAnythingIsWritten() throws Exception {
        Path file = Files.createFile(folder.resolve("file"));

        assertThatThrownBy(() -> EtcdServer.start(config("data", "token").walDir(file).build()))
                .isInstanceOf(StartException.class)
                .hasMessage("--wal-dir cannot be used: FileAlreadyExistsException: " + file);

        assertThat(folder.resolve("data")).doesNotExist();
    }

    @Test
    void unexpectedFailureReleasesAllResources() throws Exception {
        EtcdServer server = start("data", "token");
        int port = server.clientAddresses().get(0).getPort();
        var stopped = server.stopped();

        server.failed(new IllegalStateException("for a test"));

        assertThatThrownBy(() -> stopped.get())
                .hasRootCauseMessage("for a test");
        start("data", "token").close();
        try (var free = new ServerSocket()) {
            free.setReuseAddress(true);
            free.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            assertThat(free.getLocalPort()).isEqualTo(port);
        }
    }

    @Test
    void failedDiskIsReportedAndTheMemberCanRestart() throws Exception {
        EtcdServer server = start("data", "token");
        var stopped = server.stopped();
        server.failed(new BackendException("flush", new IOException("Input/output error")));
        assertThatThrownBy(() -> stopped.get())
                .hasCauseInstanceOf(DiskFailedException.class)
                .hasMessageContaining("Input/output error");
        start("data", "token").close();
    }

    /** A long read continues while the member releases everything else. Until it ends, the state cannot be opened again. */
    @Test
    void stopCompletesOnlyAfterTheStateIsClosed() throws Exception {
        EtcdServer server = start("data", "token");
        var stopped = server.stopped();
        try (ReadView reading = server.member().orElseThrow().store().view()) {
            server.failed(new IllegalStateException("for a test"));
            while (!stopped.isDone() && !isWaitingForReaders()) {
                Thread.onSpinWait();
            }
            assertThat(stopped).isNotDone();
            assertThat(reading.revision()).isEqualTo(1);
        }
        assertThatThrownBy(() -> stopped.get())
                .hasRootCauseMessage("for a test");
        start("data", "token").close();
    }

    @Test
    void closeReturnsOnlyAfterTheStateIsClosed() throws Exception {
        EtcdServer server = start("data", "token");
        CompletableFuture<Void> closed;
        try (ReadView reading = server.member().orElseThrow().store().view()) {
            closed = CompletableFuture.runAsync(server::close);
            while (!closed.isDone() && !isWaitingForReaders()) {
                Thread.onSpinWait();
            }
            assertThat(closed).isNotDone();
            assertThat(reading.revision()).isEqualTo(1);
        }
        closed.get();
        start("data", "token").close();
    }

    private static boolean isWaitingForReaders() {
        return Thread.getAllStackTraces().values().stream().flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getMethodName().equals("awaitReleased"));
    }

    private ServerConfig.Builder config(String directory, String token) {
        return ServerConfig.builder("m", folder.resolve(directory))
                .listenClientUrls("http://127.0.0.1:0").advertiseClientUrls("http://127.0.0.1:1")
                .listenPeerUrls("http://127.0.0.1:0")
                .initialAdvertisePeerUrls("http://127.0.0.1:2")
                .initialCluster("m=http://127.0.0.1:2").initialClusterToken(token)
                .heartbeatIntervalMillis(10).electionTimeoutMillis(5_000);
    }

    private EtcdServer start(String directory, String token) throws Exception {
        EtcdServer server = EtcdServer.start(config(directory, token).build());
        server.ready().get();
        return server;
    }

    private static HttpResponse<String> http(EtcdServer server, String path) throws Exception {
        int port = server.clientAddresses().get(0).getPort();
        try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return client.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }

    private static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }

    /** A connection; the test must close it before its server. */
    private static final class Client implements AutoCloseable {
        private final ManagedChannel channel;

        Client(EtcdServer server) {
            int port = server.clientAddresses().get(0).getPort();
            channel = NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        }

        @Override
        public void close() {
            channel.shutdownNow();
        }
    }
}
