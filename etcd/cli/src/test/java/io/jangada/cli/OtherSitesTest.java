// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.FreePorts;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * The advice of docs/server/console.md about the pages of other sites. The requests are those that a browser sends for such a page. It sends a POST
 * with the type text/plain without asking first (Fetch standard: CORS-safelisted request-header).
 */
@Tag("slow")
class OtherSitesTest {
    private static final String OTHER = "Origin: http://other.example\r\n";
    private static final String MAY_READ = "access-control-allow-origin";
    private static final String PUT = "{\"key\":\"aw==\",\"value\":\"dg==\"}";
    private static final String WEB_SOCKET = "GET /v3/watch HTTP/1.1\r\nHost: 127.0.0.1\r\n" + OTHER
            + "Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
            + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n";
    /** A browser speaks HTTP/2 over TLS, and so can send a gRPC call. It asks first, since the type is not a simple one. */
    private static final String PREFLIGHT = "OPTIONS /etcdserverpb.KV/Put HTTP/1.1\r\nHost: 127.0.0.1\r\n"
            + OTHER + "Access-Control-Request-Headers: content-type\r\n\r\n";

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @Test
    void byDefaultAPageNeitherWritesNorReads() throws Exception {
        try (ServerHere server = new ServerHere(folder)) {
            assertThat(send(server, put("127.0.0.1"))).contains(" 403 ").doesNotContain(MAY_READ);
            assertThat(send(server, put("other.example"))).contains(" 421 ");
            assertThat(send(server, WEB_SOCKET)).contains(" 403 ");
            assertThat(send(server, PREFLIGHT)).contains(" 403 ").doesNotContain(MAY_READ);
            for (String path : List.of("/metrics", "/debug/vars", "/console/api/member")) {
                String get = "GET " + path + " HTTP/1.1\r\nAccept-Language: en\r\nHost: ";
                assertThat(send(server, get + "127.0.0.1\r\n" + OTHER + "\r\n")).contains(" 403 ");
                assertThat(send(server, get + "other.example\r\n\r\n")).contains(" 421 ");
                assertThat(send(server, get + "localhost:8080\r\n\r\n")).contains(" 200 ")
                        .doesNotContain(MAY_READ);
            }
            assertThat(server.output("get", "k")).isEmpty();
        }
    }

    @Test
    void corsAllowsOnlyItsOrigins() throws Exception {
        try (ServerHere server = new ServerHere(folder, "--cors=https://own.example")) {
            assertThat(send(server, put("127.0.0.1"))).contains(" 403 ").doesNotContain(MAY_READ);
            assertThat(server.output("get", "k")).isEmpty();
            assertThat(send(server,
                    put("127.0.0.1").replace("http://other.example", "https://own.example")))
                    .contains(" 200 ", MAY_READ + ": https://own.example");
        }
    }

    @Test
    void corsMayAllowEveryPageButUsersStillStopIt() throws Exception {
        try (ServerHere server = new ServerHere(folder, "--cors=*")) {
            assertThat(send(server, put("127.0.0.1"))).contains(" 200 ", MAY_READ + ": *");
            assertThat(send(server, put("other.example"))).contains(" 200 ");
            assertThat(send(server, WEB_SOCKET)).contains(" 101 ");
            assertThat(send(server, PREFLIGHT)).contains(MAY_READ + ": *", "content-type,");
            server.output("del", "k");
            server.addRoot();

            assertThat(send(server, put("127.0.0.1"))).contains(" 400 ");
            assertThat(server.output("--user=root:r", "get", "k")).isEmpty();
        }
    }

    @Test
    void hostWhitelistAllowsOnlyItsNames() throws Exception {
        try (ServerHere server = new ServerHere(folder,
                "--host-whitelist=127.0.0.1,other.example")) {
            assertThat(send(server, put("third.example"))).contains(" 421 ");
            assertThat(send(server, put("127.0.0.1"))).contains(" 403 ");
            assertThat(send(server, put("other.example"))).contains(" 200 ");
        }
    }

    @Test
    void withoutTheGatewayThereIsNothingToCall() throws Exception {
        try (ServerHere server = new ServerHere(folder, "--enable-grpc-gateway=false",
                "--cors=*")) {
            assertThat(send(server, put("127.0.0.1"))).contains(" 404 ");
            assertThat(send(server, WEB_SOCKET)).contains(" 404 ");
            assertThat(server.output("get", "k")).isEmpty();
        }
    }

    @Tag("thorough")
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a curl that reads PEM keys")
    void clientCertificatesStopOnlyABrowserWithoutOneUnlessThereAreUsers() throws Exception {
        var authority = new TestAuthority(folder, "ours");
        PeerTls own = authority.mutual("root", "127.0.0.1");
        String url = "https://127.0.0.1:" + FreePorts.reserve(1).getFirst();
        try (ServerHere server = new ServerHere(folder.resolve("data"), "--client-cert-auth",
                "--cors=*",
                "--listen-client-urls=" + url, "--advertise-client-urls=" + url,
                "--cert-file=" + own.certificateFile(), "--key-file=" + own.keyFile(),
                "--trusted-ca-file=" + authority.file())) {
            List<String> tls = List.of("--cacert", authority.file().toString(), "--cert",
                    own.certificateFile().toString(), "--key", own.keyFile().toString());

            assertThat(curl(url, tls.subList(0, 2))).doesNotContain("revision");
            assertThat(curl(url, tls)).contains("\"revision\":\"2\"");

            for (String command : List.of("user add root:r", "user grant-role root root",
                    "auth enable")) {
                server.output(Stream.concat(tls.stream(), Stream.of(command.split(" ", -1)))
                        .toArray(String[]::new));
            }
            assertThat(curl(url, tls)).contains("user name is empty");
        }
    }

    private static String curl(String url, List<String> tls) {
        return Program.run(Map.of(), Stream.concat(Stream.of("curl", "-sS", "--noproxy", "*", "-H",
                OTHER.strip(), "-H", "Content-Type: text/plain", "-d", PUT, url + "/v3/kv/put"),
                tls.stream()).toList()).output();
    }

    /** @param host another name than the member's stands for DNS rebinding */
    private static String put(String host) {
        return "POST /v3/kv/put HTTP/1.1\r\nHost: " + host + "\r\n" + OTHER
                + "Content-Type: text/plain\r\nContent-Length: " + PUT.length() + "\r\n\r\n" + PUT;
    }

    /** Returns the status line and the headers of the answer, in lower case. */
    private static String send(ServerHere server, String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(),
                URI.create(server.endpoint()).getPort())) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new BufferedReader(
                    new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII))
                    .lines().takeWhile(line -> !line.isEmpty()).collect(Collectors.joining("\n"))
                    .toLowerCase(Locale.ROOT);
        }
    }
}
