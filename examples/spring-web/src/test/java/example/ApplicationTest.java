// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.jangada.raftnode.RaftNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;

/** Three instances of the application in one JVM. */
@Timeout(300)
class ApplicationTest {
    private final HttpClient client = HttpClient.newHttpClient();
    private final List<ConfigurableApplicationContext> members = new ArrayList<>();

    /** Stands for any bean with a life cycle. */
    static class Connection implements Lifecycle {
        RaftNode<?> node;
        boolean hasOutlivedTheMember;

        @Override
        public void start() {}

        @Override
        public void stop() {
            hasOutlivedTheMember = node != null && node.status().stopped();
        }

        @Override
        public boolean isRunning() {
            return true;
        }
    }

    @AfterEach
    void stop() {
        members.forEach(ConfigurableApplicationContext::close);
    }

    @Test
    void theCountOutlivesTheMemberThatTookIt(@TempDir Path directory) throws Exception {
        List<Integer> ports = freePorts(3);
        for (int id = 1; id <= 3; id++) {
            members.add(SpringApplication.run(Application.class, "--server.port=0",
                    "--spring.main.sources=" + Connection.class.getName(),
                    "--server.address=127.0.0.1", "--jangada.member-id=" + id,
                    "--jangada.directory=" + directory.resolve("m" + id),
                    "--jangada.election-timeout-ticks=100", "--jangada.proposal-timeout=1m",
                    "--jangada.members.1=127.0.0.1:" + ports.get(0),
                    "--jangada.members.2=127.0.0.1:" + ports.get(1),
                    "--jangada.members.3=127.0.0.1:" + ports.get(2)));
        }

        assertEquals("5", call(0, "POST", "/add/5"));
        assertTrue(call(0, "GET", "/actuator/health").contains("\"jangada\":{"));
        assertTrue(call(0, "GET", "/actuator/prometheus")
                .contains("jangada_proposals_seconds_count{group=\"1\",result=\"applied\"} 1"));
        Connection connection = members.get(0).getBean(Connection.class);
        connection.node = members.get(0).getBean(RaftNode.class);
        members.get(0).close();
        assertTrue(connection.hasOutlivedTheMember);

        assertEquals("5", call(1, "GET", "/count"));
    }

    /** As the training run for class data does, while an image is built. */
    @Test
    void aRunThatOnlyBuildsTheContextTouchesNoDiskAndNoPort(@TempDir Path directory) throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Process run = new ProcessBuilder(ProcessHandle.current().info().command().orElseThrow(),
                    "-XX:TieredStopAtLevel=1", "-Dspring.context.exit=onRefresh",
                    "-cp", System.getProperty("java.class.path"), Application.class.getName(),
                    "--jangada.member-id=1", "--jangada.directory=" + directory.resolve("m1"),
                    "--jangada.members.1=127.0.0.1:" + taken.getLocalPort())
                    .redirectErrorStream(true).start();
            String output = new String(run.getInputStream().readAllBytes());

            assertEquals(0, run.waitFor(), output);
            assertTrue(Files.notExists(directory.resolve("m1")));
        }
    }

    /** Repeats the request while the member refuses it, as during an election. */
    private String call(int member, String method, String path) throws Exception {
        String port = members.get(member).getEnvironment().getProperty("local.server.port");
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody()).build();
        while (true) {
            HttpResponse<String> answer = client.send(request, HttpResponse.BodyHandlers.ofString());
            if (answer.statusCode() != 503) {
                return answer.body();
            }
            Thread.sleep(100);
        }
    }

    private static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> held = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            held.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        }
        for (ServerSocket socket : held) {
            socket.close();
        }
        return held.stream().map(ServerSocket::getLocalPort).toList();
    }
}
