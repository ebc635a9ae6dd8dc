// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.auth.Permission;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.harness.FreePorts;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.PeerTrust;
import io.jangada.network.tls.TestAuthority;
import io.jangada.network.tls.TlsOptions;
import io.jangada.server.config.ClientLimits;
import io.jangada.server.config.ConsoleMode;
import io.jangada.server.config.HttpConfig;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.config.TlsConfig;
import io.jangada.server.config.TlsConfig.CertificateUse;
import io.jangada.server.config.TlsSide;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests one member in this process whose client port uses TLS. */
@Tag("thorough")
class ClientTlsTest {
    private static final TlsOptions SPOKEN = TlsOptions.DEFAULT
            .withApplicationProtocols(List.of("http/1.1", "h2"));

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @SuppressWarnings("NullAway.Init") // Set in issue().
    private TestAuthority authority;
    @SuppressWarnings("NullAway.Init") // Set in issue().
    private PeerTls files;

    @BeforeEach
    void issue() throws IOException {
        authority = new TestAuthority(folder, "authority");
        files = authority.mutual("server", "127.0.0.1").withOptions(SPOKEN);
    }

    @Test
    void servesGrpcAndHttpOnOnePort() throws Exception {
        try (EtcdServer server = start(anyone(), CertificateUse.CONNECTION);
                Client client = new Client(server)) {
            assertThat(client.put("k")).isEqualTo(2);
            assertThat(http(server, "GET /health", "", "http/1.1")).startsWith("HTTP/1.1 200")
                    .endsWith("{\"health\":\"true\",\"reason\":\"\"}");
            assertThat(http(server, "GET /health", "", "h2", "http/1.1"))
                    .as("knows both").startsWith("HTTP/1.1 200");
            assertThat(http(server, "GET /health", "")).as("no ALPN").startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void clientMayPingAsOftenAsItLikes() throws Exception {
        try (EtcdServer server = start(anyone(), CertificateUse.CONNECTION);
                RawHttp2 client = new RawHttp2(connect(server.clientAddresses().get(0), "h2"),
                        0)) {
            for (int i = 0; i < 10; i++) {
                client.send(RawHttp2.PING, 0, 0, new byte[Long.BYTES]);
                while (client.read().orElseThrow().type() != RawHttp2.PING) {
                    // The member's settings come first.
                }
            }
        }
    }

    @Test
    void cleanStopAnswersAnOpenRequest() throws Exception {
        try (EtcdServer server = start(anyone(), CertificateUse.CONNECTION);
                SSLSocket json = connect(server.clientAddresses().get(0), "http/1.1");
                RawHttp2 idle = new RawHttp2(connect(server.clientAddresses().get(0), "h2"),
                        0)) {
            idle.send(RawHttp2.PING, 0, 0, new byte[Long.BYTES]);
            while (idle.read().orElseThrow().type() != RawHttp2.PING) {
                // The member's settings come first.
            }
            utf8("POST /v3/kv/put HTTP/1.1\r\nHost: x\r\nExpect: 100-continue"
                    + "\r\nContent-Length: 14\r\n\r\n").writeTo(json.getOutputStream());
            assertThat(json.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 100");

            Thread stop = new Thread(server::close);
            stop.start();
            for (int goAways = 0; goAways < 2;) {
                goAways += idle.read().orElseThrow().type() == RawHttp2.GO_AWAY ? 1 : 0;
            }
            utf8("{\"key\":\"YQ==\"}").writeTo(json.getOutputStream());

            assertThat(json.getInputStream().readAllBytes()).asString().contains("HTTP/1.1 200")
                    .containsIgnoringCase("connection: close");
            stop.join();
        }
    }

    @Test
    void metricsUrlUsesTheSameCertificates() throws Exception {
        try (EtcdServer server = start(anyone(), CertificateUse.CONNECTION)) {
            assertThat(http(server.httpAddresses().get(0), "GET /metrics", "", "http/1.1"))
                    .startsWith("HTTP/1.1 200").contains("etcd_server_has_leader 1");
        }
    }

    @Test
    void clientWithoutCertificateIsRefusedIfAnAuthorityIsConfigured() throws Exception {
        try (EtcdServer server = start(files, CertificateUse.CONNECTION);
                Client nobody = new Client(server);
                Client somebody = new Client(server, authority.mutual("alice"));
                Client stranger = new Client(server,
                        new TestAuthority(folder, "other").mutual("mallory"))) {
            assertThat(somebody.put("k")).isEqualTo(2);
            for (Client refused : List.of(nobody, stranger)) {
                assertThatThrownBy(() -> refused.put("k"))
                        .isInstanceOfSatisfying(StatusRuntimeException.class,
                                e -> assertThat(e.getStatus().getCode())
                                        .isEqualTo(Status.Code.UNAVAILABLE));
            }
            assertThat(somebody.put("k")).as("nothing else was written").isEqualTo(3);
        }
    }

    @Test
    void commonNameIdentifiesTheUser() throws Exception {
        try (EtcdServer server = start(files, CertificateUse.USER);
                Client root = new Client(server, authority.mutual("root"));
                Client alice = new Client(server, authority.mutual("alice"));
                Client other = new Client(server, authority.mutual("stranger"))) {
            enableAuth(root);

            assertThat(alice.put("a/k")).isPositive();
            assertThatThrownBy(() -> alice.put("b"))
                    .hasMessageContaining("etcdserver: permission denied");
            assertThatThrownBy(() -> other.put("a/k")).hasMessageContaining("etcdserver:");
            assertThat(root.put("b")).isPositive();
        }
    }

    @Test
    void eachCertificateHasARateOfItsOwnWithoutAuthentication() throws Exception {
        try (EtcdServer server = EtcdServer.start(OneMember.config(folder.resolve("data"))
                .listenClientUrls("https://127.0.0.1:0")
                .limits(new ClientLimits(100, 100, 1 << 20, Duration.ZERO, 0, 1, Map.of(),
                        ClientLimits.DEFAULT.warningRequestDuration()))
                .tls(new TlsConfig(new TlsSide.Files(files), new TlsSide.Plain(),
                        CertificateUse.USER))
                .build());
                Client flood = new Client(server, authority.mutual("flood"));
                Client quiet = new Client(server, authority.mutual("quiet"))) {
            server.ready().get();
            assertThatThrownBy(() -> {
                for (int i = 0; i < 100; i++) {
                    assertThat(flood.put("k")).isPositive();
                }
            }).hasMessageContaining("too many requests");

            assertThat(quiet.put("k")).isPositive();
        }
    }

    @Test
    void commonNameIdentifiesNobodyWithoutClientCertAuth() throws Exception {
        try (EtcdServer server = start(files, CertificateUse.CONNECTION);
                Client root = new Client(server, authority.mutual("root"))) {
            enableAuth(root);

            assertThatThrownBy(() -> root.put("b"))
                    .hasMessageContaining("etcdserver: user name is empty");
        }
    }

    @Test
    void changedCertificateIsUsedWithoutARestart() throws Exception {
        try (EtcdServer server = start(anyone(), CertificateUse.CONNECTION)) {
            assertThat(shownBy(server)).contains("CN=server");
            PeerTls next = authority.mutual("next", "127.0.0.1");
            Files.move(next.keyFile(), files.keyFile(),
                    StandardCopyOption.REPLACE_EXISTING);
            Files.move(next.certificateFile(), files.certificateFile(),
                    StandardCopyOption.REPLACE_EXISTING);

            String shown = shownBy(server);
            while (!shown.contains("CN=next")) { // The member checks the files once a second.
                shown = shownBy(server);
            }
            assertThat(shown).contains("CN=next");
        }
    }

    @Test
    void autoTlsCreatesACertificate() throws Exception {
        var made = new TlsSide.SelfMade(Duration.ofDays(365), SPOKEN);
        try (EtcdServer server = start(new TlsConfig(made, new TlsSide.Plain(),
                CertificateUse.CONNECTION)); Client client = new Client(server)) {
            assertThat(client.put("k")).isEqualTo(2);
            assertThat(folder.resolve("data/fixtures/client/cert.pem")).exists();
        }
    }

    @Test
    void clientWithoutTlsIsRefusedAndOthersAreServed() throws Exception {
        try (EtcdServer server = start(anyone(), CertificateUse.CONNECTION);
                Client client = new Client(server);
                Socket plain = new Socket()) {
            plain.connect(server.clientAddresses().get(0));
            plain.getOutputStream()
                    .write("GET /health HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

            assertThat(new String(plain.getInputStream().readAllBytes(),
                    StandardCharsets.US_ASCII)).doesNotContain("health");
            assertThat(client.put("k")).isEqualTo(2);
        }
    }

    @Test
    void onePortServesClientsWithAndWithoutTlsIfBothUrlsNameIt() throws Exception {
        String at = "127.0.0.1:" + FreePorts.reserve(1).get(0);
        ManagedChannel plain = NettyChannelBuilder.forTarget(at).usePlaintext().build();
        try (EtcdServer server = EtcdServer.start(OneMember.config(folder.resolve("data"))
                .listenClientUrls("http://" + at + ",https://" + at)
                .tls(new TlsConfig(new TlsSide.Files(files), new TlsSide.Plain(),
                        CertificateUse.CONNECTION))
                .build());
                Client somebody = new Client(server, authority.mutual("alice"));
                Client nobody = new Client(server)) {
            server.ready().get();

            assertThat(somebody.put("k")).isEqualTo(2);
            assertThat(KVGrpc.newBlockingStub(plain).withWaitForReady()
                    .put(PutRequest.newBuilder().setKey(utf8("k")).build()).getHeader()
                    .getRevision()).isEqualTo(3);
            assertThat(URI.create("http://" + at + "/health").toURL().openStream())
                    .hasContent("{\"health\":\"true\",\"reason\":\"\"}");
            assertThatThrownBy(() -> nobody.put("k")).hasMessageContaining("UNAVAILABLE");
        } finally {
            plain.shutdownNow();
        }
    }

    @Test
    void startNamesAMissingFile() {
        PeerTls missing = PeerTls.mutual(folder.resolve("nowhere.pem"), files.keyFile(),
                authority.file());
        assertThatThrownBy(() -> start(missing, CertificateUse.CONNECTION))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("nowhere.pem: no such file");
    }

    private static void enableAuth(Client client) {
        var auth = AuthGrpc.newBlockingStub(client.channel);
        var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
        var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("r").build());
        var _ = auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName("r").setPerm(Permission.newBuilder()
                        .setPermType(Permission.Type.READWRITE).setKey(utf8("a/"))
                        .setRangeEnd(utf8("a0")))
                .build());
        for (String user : List.of("root", "alice")) {
            var _ = auth.userAdd(AuthUserAddRequest.newBuilder().setName(user)
                    .setPassword("p").build());
            var _ = auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(user)
                    .setRole(user.equals("root") ? "root" : "r").build());
        }
        var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }

    /** The same authority for clients that show no certificate. */
    private PeerTls anyone() {
        return new PeerTls(files.certificateFile(), files.keyFile(),
                new PeerTrust.PublicAuthorities(), List.of(), List.of(), SPOKEN);
    }

    private EtcdServer start(PeerTls clients, CertificateUse use) throws Exception {
        return start(new TlsConfig(new TlsSide.Files(clients), new TlsSide.Plain(), use));
    }

    private EtcdServer start(TlsConfig tls) throws Exception {
        EtcdServer server = EtcdServer.start(config(tls));
        server.ready().get();
        return server;
    }

    private ServerConfig config(TlsConfig tls) throws Exception {
        return OneMember.config(folder.resolve("data"))
                .listenClientUrls("https://127.0.0.1:0")
                .http(new HttpConfig(List.of(),
                        ServerUrl.parseList("--listen-metrics-urls",
                                "https://127.0.0.1:0"),
                        Set.of("*"), Set.of("for.plain.http.only"), true, false,
                        ConsoleMode.READ_ONLY))
                .tls(tls).build();
    }

    private static String http(EtcdServer server, String request, String body,
            String... protocols) throws Exception {
        return http(server.clientAddresses().get(0), request, body, protocols);
    }

    private static String http(InetSocketAddress at, String request, String body,
            String... protocols) throws Exception {
        try (SSLSocket socket = connect(at, protocols)) {
            socket.getOutputStream().write((request + " HTTP/1.1\r\nHost: x\r\nConnection: close"
                    + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)
                    .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    private static String shownBy(EtcdServer server) throws Exception {
        try (SSLSocket socket = connect(server.clientAddresses().get(0))) {
            socket.startHandshake();
            return socket.getSession().getPeerPrincipal().getName();
        }
    }

    private static SSLSocket connect(InetSocketAddress at, String... protocols) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[]{new Trusting()}, null);
        var socket = (SSLSocket) context.getSocketFactory().createSocket(at.getHostString(),
                at.getPort());
        var parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(protocols);
        socket.setSSLParameters(parameters);
        return socket;
    }

    private static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }

    /** Accepts any certificate, and remembers it. */
    private static final class Trusting implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    /** A connection that does not verify the server, with or without a client certificate. */
    private static final class Client implements AutoCloseable {
        private final ManagedChannel channel;

        Client(EtcdServer server) throws IOException {
            this(server, GrpcSslContexts.forClient());
        }

        Client(EtcdServer server, PeerTls shown) throws IOException {
            this(server, GrpcSslContexts.forClient().keyManager(shown.certificateFile().toFile(),
                    shown.keyFile().toFile()));
        }

        private Client(EtcdServer server, SslContextBuilder tls) throws IOException {
            channel = NettyChannelBuilder
                    .forAddress("127.0.0.1", server.clientAddresses().get(0).getPort())
                    .sslContext(tls.trustManager(InsecureTrustManagerFactory.INSTANCE).build())
                    .build();
        }

        long put(String key) {
            return KVGrpc.newBlockingStub(channel)
                    .put(PutRequest.newBuilder().setKey(utf8(key)).build()).getHeader()
                    .getRevision();
        }

        @Override
        public void close() {
            channel.shutdownNow();
        }
    }
}
