// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.HostAndPort;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.harness.Polling;
import io.jangada.toolclient.fixture.OneMember;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a client behind an HTTP proxy, which wants a password, and leads each tunnel to the same member. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TunnelTest {
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private OneMember member;
    private ServerSocket proxy;

    @BeforeAll
    void open(@TempDir Path folder) throws Exception {
        member = OneMember.jangada(folder);
        proxy = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        Thread.ofPlatform().daemon().start(this::accept);
    }

    @AfterAll
    void close() throws IOException {
        proxy.close();
        member.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"member.test:1", "stack_member:1"})
    void callsUseTheTunnel(String endpoint) {
        try (EtcdClient client = client(endpoint, "me:secret")) {
            assertThat(client.maintenance().status(StatusRequest.getDefaultInstance()).getLeader())
                    .isNotZero();
        }
        assertThat(requests).anyMatch(head -> head.startsWith("CONNECT " + endpoint + " "));
    }

    @Test
    void pagesUseTheTunnel() {
        try (EtcdClient client = client("member.test:2", "me:secret")) {
            assertThat(client.get("member.test:2", "/version").orElseThrow())
                    .contains("etcdserver");
        }
    }

    @Test
    void refusalNamesTheVariable() {
        try (EtcdClient client = client("member.test:3", "me:wrong")) {
            assertThatThrownBy(() -> client.kvWithoutToken("member.test:3")
                    .range(RangeRequest.getDefaultInstance()))
                    .isInstanceOf(StatusRuntimeException.class);

            // The call can fail before the channel shows its state.
            Polling.until(() -> "the failed connection", Polling.PATIENCE,
                    () -> !client.unreachable().isEmpty());
            assertThat(client.unreachable()).singleElement().asString()
                    .contains("through HTTPS_PROXY", "407").doesNotContain("wrong");
            assertThat(client.get("member.test:3", "/version")).isEmpty();
        }
    }

    private EtcdClient client(String endpoint, String user) {
        var variables = Map.of("HTTPS_PROXY", user + "@127.0.0.1:" + proxy.getLocalPort());
        return new EtcdClient(List.of(endpoint), new Connecting(new ClientTls(), 60_000, 60_000,
                60_000, 60_000, MessageSizes.DEFAULT, new HttpsProxy(variables)), Credentials.NONE);
    }

    private void accept() {
        try {
            while (true) {
                Socket client = proxy.accept();
                Thread.ofPlatform().daemon().start(() -> serve(client));
            }
        } catch (IOException _) {
            // The test is over.
        }
    }

    private void serve(Socket client) {
        int port = HostAndPort.fromString(member.endpoint().replace("http://", "")).getPort();
        try (client; Socket target = new Socket(InetAddress.getLoopbackAddress(), port)) {
            String head = "";
            for (int next; !head.endsWith("\r\n\r\n")
                    && (next = client.getInputStream().read()) >= 0;) {
                head += (char) next;
            }
            requests.add(head);
            boolean isKnown = head.contains("Basic bWU6c2VjcmV0");
            client.getOutputStream().write((isKnown
                    ? "HTTP/1.1 200 OK\r\n\r\n"
                    : "HTTP/1.1 407 Who\r\nContent-Length: 0\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
            if (isKnown) {
                Thread.ofPlatform().daemon().start(() -> copy(target, client));
                copy(client, target);
            }
        } catch (IOException _) {
            // The client's call fails.
        }
    }

    private static void copy(Socket from, Socket to) {
        try {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // One end has closed the tunnel.
        }
    }
}
