// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import io.jangada.server.EtcdServer;
import io.jangada.server.OneMember;
import io.jangada.server.config.ConsoleMode;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.HttpConfig;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.config.TlsConfig;
import io.jangada.server.config.TlsConfig.CertificateUse;
import io.jangada.server.config.TlsSide;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when a client's certificate names the user of a request over HTTP. */
@Tag("slow")
class ConsoleCertificateTest {
    private static final String FLAG = "--console-cert-auth";
    private static final String OWN_PAGE = "Sec-Fetch-Site: same-origin";
    private static final String KEY = "{'key': 'aw=='}";
    private static final String OK = "HTTP/1.1 200";
    private static final String NOBODY = "user name is empty";

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;
    @SuppressWarnings("NullAway.Init") // Set in start().
    private TestAuthority authority;
    @SuppressWarnings("NullAway.Init") // Set in start().
    private EtcdServer server;

    @AfterEach
    void stop() {
        server.close();
    }

    @Tag("thorough")
    @Test
    void certificateNamesTheUserOnlyForTheConsolesOwnPage() throws Exception {
        start(ConsoleMode.ON, CertificateUse.USER, FLAG);
        PeerTls root = authority.mutual("root");
        PeerTls stranger = authority.mutual("stranger");

        assertThat(send(root, "GET /console/api/user", "", OWN_PAGE))
                .endsWith("{\"name\":\"root\"}");
        assertThat(send(root, "POST /console/v3/kv/put", KEY, OWN_PAGE)).startsWith(OK)
                .doesNotContainIgnoringCase("access-control-allow");
        assertThat(send(stranger, "POST /console/v3/kv/put", KEY, OWN_PAGE))
                .contains("permission denied");
        assertThat(send(root, "POST /console/v3/kv/put", KEY, OWN_PAGE, "Authorization: made.up"))
                .as("a token counts instead").startsWith("HTTP/1.1 401");

        assertThat(send(root, "POST /v3/kv/put", KEY, OWN_PAGE)).contains(NOBODY);
        assertThat(send(root, "POST /console/../v3/kv/put", KEY, OWN_PAGE)).contains(NOBODY);
        for (String request : List.of("POST /console/v3/kv/put", "GET /console/api/user")) {
            for (String site : List.of("cross-site", "same-site")) {
                assertThat(send(root, request, KEY, "Sec-Fetch-Site: " + site))
                        .startsWith("HTTP/1.1 403");
            }
            assertThat(send(root, request, KEY)).as("an old browser").contains(NOBODY);
            assertThat(send(root, request, KEY, "Sec-Fetch-Site: none")).contains(NOBODY);
            assertThat(send(root, request, KEY, OWN_PAGE, "X-Forwarded-For: 127.0.0.1"))
                    .as("a proxy").contains(NOBODY);
        }
        assertThat(send(root, "GET /console/v3/watch", "", OWN_PAGE, "Upgrade: websocket"))
                .startsWith("HTTP/1.1 501");
        for (String request : List.of("POST /v3/kv/put", "POST /console/v3/kv/put")) {
            assertThat(send(stranger, request, KEY, OWN_PAGE,
                    "Grpc-Metadata-Jangada-Console-Certificate-Bin: root"))
                    .as("a name in a header").startsWith("HTTP/1.1 40");
        }
    }

    @Test
    void auditLogNamesTheCertificateEvenIfItIsNoUser() throws Exception {
        Path log = folder.resolve("audit.log");
        start(ConsoleMode.ON, CertificateUse.USER, FLAG, "--audit-log=" + log);
        PeerTls root = authority.mutual("root");
        assertThat(send(root, "POST /console/v3/kv/put", KEY, OWN_PAGE)).startsWith(OK);
        assertThat(send(root, "POST /v3/kv/put", KEY)).contains(NOBODY);
        server.close();

        assertThat(Files.readString(log)).containsSubsequence(
                "Put\",\"user\":\"root\",\"certificate\":\"root\"", "\"ok\"",
                "Put\",\"certificate\":\"root\"", "\"denied\"");
    }

    @Test
    void certificateOnlyReadsIfTheConsoleOnlyReads() throws Exception {
        start(ConsoleMode.READ_ONLY, CertificateUse.USER, FLAG);
        PeerTls root = authority.mutual("root");

        assertThat(send(root, "POST /console/v3/kv/range", KEY, OWN_PAGE)).startsWith(OK);
        assertThat(send(root, "POST /console/v3/kv/put", KEY, OWN_PAGE)).contains(NOBODY);
        assertThat(send(root, "POST /console/v3/auth/disable", "{}", OWN_PAGE)).contains(NOBODY);
    }

    @Test
    void certificateNamesNobodyWithoutClientCertAuth() throws Exception {
        start(ConsoleMode.ON, CertificateUse.CONNECTION, FLAG);
        PeerTls root = authority.mutual("root");

        assertThat(send(root, "GET /console/api/user", "", OWN_PAGE)).contains(NOBODY);
        assertThat(send(root, "POST /console/v3/kv/range", KEY, OWN_PAGE)).contains(NOBODY);
    }

    /** The certificate may belong to a proxy that adds no header. */
    @Test
    void certificateNamesNobodyByDefault() throws Exception {
        start(ConsoleMode.READ_ONLY, CertificateUse.USER);
        PeerTls root = authority.mutual("root");
        assertThat(send(root, "GET /console/api/user", "", OWN_PAGE)).contains(NOBODY);
        assertThat(send(root, "POST /console/v3/kv/range", KEY, OWN_PAGE)).contains(NOBODY);
    }

    /** Starts a member with TLS, whose only user is root and has no password. */
    private void start(ConsoleMode mode, CertificateUse use, String... flags) throws Exception {
        authority = new TestAuthority(folder, "authority");
        PeerTls own = authority.mutual("server", "127.0.0.1");
        server = EtcdServer.start(OneMember.config(folder.resolve("data"))
                .listenClientUrls("https://127.0.0.1:0")
                .http(new HttpConfig(List.of(), List.of(), Set.of("*"), Set.of("*"), true, false,
                        mode))
                .tls(new TlsConfig(new TlsSide.Files(own), new TlsSide.Plain(), use)).build(),
                ServerOptions.of(FlagValues.of(FlagArguments.parse(List.of(flags)), Map.of())));
        server.ready().get();
        assertThat(List.of(
                send(own, "POST /v3/auth/user/add",
                        "{'name': 'root', 'options': {'no_password': true}}"),
                send(own, "POST /v3/auth/user/grant", "{'user': 'root', 'role': 'root'}"),
                send(own, "POST /v3/auth/enable", "{}"))).allMatch(answer -> answer.startsWith(OK));
    }

    /** The whole answer. {@code json} has single quotes in place of double ones. */
    private String send(PeerTls client, String request, String json, String... headers)
            throws IOException {
        var tls = (JdkSslContext) SslContextBuilder.forClient().sslProvider(SslProvider.JDK)
                .trustManager(authority.file().toFile())
                .keyManager(client.certificateFile().toFile(), client.keyFile().toFile()).build();
        StringBuilder text = new StringBuilder(request + " HTTP/1.1\r\nHost: x\r\n");
        for (String header : headers) {
            text.append(header).append("\r\n");
        }
        text.append("Connection: close\r\nContent-Length: " + json.length() + "\r\n\r\n"
                + json.replace('\'', '"'));
        try (Socket socket = tls.context().getSocketFactory().createSocket("127.0.0.1",
                server.clientAddresses().get(0).getPort())) {
            socket.getOutputStream().write(text.toString().getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
