// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.jangada.network.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Up to four hosts, each in a process of its own, on loopback. */
final class Cluster implements AutoCloseable {
    /** Only ends a test that hangs. */
    static final Duration PATIENCE = Duration.ofMinutes(4);

    private final Path folder;
    private final List<HostPort> addresses = new ArrayList<>();
    private final Map<Integer, Process> processes = new ConcurrentHashMap<>();
    private final long beganNanos = System.nanoTime();

    Cluster(Path folder) {
        this.folder = folder;
        // Outgoing connections take higher ports, so a killed host finds its ports free again.
        for (int port = new Random().nextInt(12_000, 20_000); addresses.size() < 4; port += 2) {
            if (isFree(port) && isFree(port + 1)) {
                addresses.add(new HostPort("127.0.0.1", port));
            }
        }
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    HostPort address(int host) {
        return addresses.get(host - 1);
    }

    StoreClient client() throws IOException {
        return new StoreClient(addresses.subList(0, 3), PATIENCE);
    }

    Path data(int host) {
        return folder.resolve("host" + host);
    }

    void start(int host) throws IOException {
        processes.put(host, new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED", "-Djava.io.tmpdir=" + folder,
                "-cp", System.getProperty("java.class.path"), Main.class.getName(),
                Addresses.format(addresses.subList(0, 3)),
                "host", Integer.toString(host), address(host).toString(), data(host).toString())
                .redirectOutput(folder.resolve(host + ".out").toFile())
                .redirectError(
                        ProcessBuilder.Redirect.appendTo(folder.resolve(host + ".log").toFile()))
                .start());
    }

    /** As {@code kill -9}. */
    void kill(int host) {
        processes.remove(host).destroyForcibly().onExit().join();
    }

    /** A figure from the host's latest line of status; -1 before the first. */
    int figure(int host, String name) {
        Matcher figure = Pattern.compile(name + "=(\\d+)").matcher(status(host));
        return figure.find() ? Integer.parseInt(figure.group(1)) : -1;
    }

    void await(String goal, Callable<Boolean> isReached) throws Exception {
        long began = System.nanoTime();
        while (!isReached.call()) {
            processes.forEach((host, process) -> assertTrue(process.isAlive(),
                    () -> "host " + host + " has ended; see " + folder));
            assertTrue(System.nanoTime() - began < PATIENCE.toNanos(), () -> "not reached: " + goal
                    + processes.keySet().stream().map(this::status).toList() + "; see " + folder);
            Thread.sleep(100);
        }
        System.out.printf("%5.1f s: %s%n", (System.nanoTime() - beganNanos) / 1e9, goal);
    }

    private String status(int host) {
        try {
            List<String> lines = Files.readAllLines(folder.resolve(host + ".out"));
            return lines.isEmpty() ? "" : lines.getLast();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }

    @Override
    public void close() {
        processes.keySet().forEach(this::kill);
    }
}
