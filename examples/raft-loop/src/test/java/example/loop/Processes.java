// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.loop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.jangada.raft.model.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/** Runs the example's scripts on free ports, and calls the members by HTTP. */
final class Processes implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int PORT_COUNT = 20;

    private final Path directory;
    private final int port = freePorts();
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
            .build();
    private final Map<String, Process> started = new ConcurrentHashMap<>();

    Processes(Path directory) {
        this.directory = directory;
    }

    Path data() {
        return directory.resolve("data");
    }

    /* These are below the range from which the system takes the ports of outgoing connections. */
    private static int freePorts() {
        while (true) {
            int first = ThreadLocalRandom.current().nextInt(10_000, 30_000);
            try {
                for (int i = 0; i < PORT_COUNT; i++) {
                    new ServerSocket(first + i, 1, InetAddress.getLoopbackAddress()).close();
                }
                return first;
            } catch (IOException taken) {
                System.out.println("a port from " + first + " on is taken: " + taken);
            }
        }
    }

    String peerAddress(long id) {
        return "127.0.0.1:" + (port + 10 + id);
    }

    Process run(String name, List<String> command) throws IOException {
        var builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(name + ".log").toFile());
        builder.environment()
                .putAll(Map.of("DATA", data().toString(), "PORT", String.valueOf(port), "JAVA_HOME",
                        System.getProperty("java.home"), "JDK_JAVA_OPTIONS",
                        "-XX:TieredStopAtLevel=1 -Xmx1g"));
        Process process = builder.start();
        started.put(name, process);
        return process;
    }

    String output(String name) throws IOException {
        return Files.readString(directory.resolve(name + ".log"));
    }

    Process start(long id, String how) throws IOException {
        Path file = data().resolve("cluster-id");
        String cluster = Files.exists(file) ? Files.readString(file).strip() : "7";
        var command = new ArrayList<>(List.of("./member", cluster, String.valueOf(id),
                data() + "/" + id, peerAddress(id), "127.0.0.1:" + (port + id)));
        command.addAll(List.of(how.split(" ")));
        return run("member" + id, command);
    }

    void bootstrap() throws IOException {
        for (long id = 1; id <= 3; id++) {
            start(id, "bootstrap " + peerAddress(1) + " " + peerAddress(2) + " " + peerAddress(3));
        }
    }

    void kill(long... ids) throws InterruptedException {
        for (long id : ids) {
            started.get("member" + id).destroyForcibly();
        }
        for (long id : ids) {
            started.get("member" + id).waitFor();
        }
    }

    /** A broken connection counts as an unknown outcome. */
    Response call(long id, String method, String path, String body) throws InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (port + id) + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body)).timeout(PATIENCE)
                .build();
        try {
            HttpResponse<byte[]> response = http.send(request,
                    HttpResponse.BodyHandlers.ofByteArray());
            return new Response(response.statusCode(), Bytes.wrap(response.body()));
        } catch (IOException broken) {
            return Response.UNKNOWN;
        }
    }

    /** Retries while the member is down, refuses the request, or times out. */
    Response retry(long id, String method, String path, String body) throws Exception {
        Response[] last = {Response.UNKNOWN};
        await(method + " " + path, () -> {
            last[0] = call(id, method, path, body);
            return last[0].status() < 500;
        });
        return last[0];
    }

    static void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.call()) {
            assertTrue(System.nanoTime() - deadline < 0, "timeout: " + what);
            Thread.sleep(50);
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
        for (Process process : started.values()) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
    }
}
