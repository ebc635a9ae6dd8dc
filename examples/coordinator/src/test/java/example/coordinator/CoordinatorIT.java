// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.jangada.client.AdminException;
import io.jangada.client.RaftClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Hosts and holders in processes of their own, which the test kills and pauses. */
@Tag("thorough")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs SIGSTOP")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CoordinatorIT {
    private static final Duration TTL = Duration.ofSeconds(5);
    private static final List<String> LEADER = List.of("1");
    private static final List<String> FOLLOWERS = List.of("2", "3");
    private static final List<String> ALL = List.of("1", "2", "3");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final String addresses = freeAddresses();
    private final Map<String, Process> processes = new ConcurrentHashMap<>();
    private long highestToken;

    @AfterEach
    void killAll() throws InterruptedException {
        for (Process process : processes.values()) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void onlyTheHoldersOwnFailureCostsItsLock() throws Exception {
        startHosts(ALL);
        try (RaftClient client = Main.client(Main.members(addresses)).timeout(Duration.ofMinutes(2)).open()) {
            var coordinator = new Coordinator(client.group(Protocol.GROUP, Protocol.SCHEMA), "test", TTL);
            start("ann", "lock", "printer", "ann");
            long token = grown(awaitToken("ann"));
            start("bob", "lock", "printer", "bob");

            for (String signal : List.of("STOP", "KILL")) {
                for (List<String> hosts : List.of(LEADER, FOLLOWERS, ALL)) {
                    makeFirstHostLead(client);
                    outage(signal, hosts);
                    passOneTtl(coordinator);
                    assertEquals(List.of(new Lock("printer", "ann", token, TTL)), coordinator.group().read("printer").value(),
                            "after SIG" + signal + " of " + hosts);
                }
            }

            signal("STOP", List.of("ann"));
            grown(awaitToken("bob"));
            signal("CONT", List.of("ann"));
            assertEquals("lost token " + token, processes.get("ann").inputReader().readLine());

            signal("KILL", List.of("bob"));
            coordinator.withLock("printer", this::grown);
            assertEquals(List.of(), coordinator.group().read("printer").value());
        }
    }

    /** A transfer times out if a host that has just started is slow. */
    private static void makeFirstHostLead(RaftClient client) throws Exception {
        for (int attempt = 1;; attempt++) {
            try {
                client.admin().transferLeadership(Protocol.GROUP, 1);
                return;
            } catch (AdminException failed) {
                if (attempt == 5) {
                    throw failed;
                }
            }
        }
    }

    private void outage(String signal, List<String> hosts) throws Exception {
        signal(signal, hosts);
        Thread.sleep(TTL.plusSeconds(1));
        if (signal.equals("STOP")) {
            signal("CONT", hosts);
        } else {
            startHosts(hosts);
        }
    }

    /** Waits for a lock that nobody renews. Any other lock that still exists afterwards has been renewed since the outage. */
    private void passOneTtl(Coordinator coordinator) throws Exception {
        grown(coordinator.group().call(new Command.Acquire("probe", "nobody", TTL)).orElseThrow().token());
        coordinator.withLock("probe", this::grown);
    }

    private long grown(long token) {
        assertTrue(token > highestToken, "token " + token + " follows " + highestToken);
        highestToken = token;
        return token;
    }

    private long awaitToken(String holder) throws IOException {
        return Long.parseLong(processes.get(holder).inputReader().readLine().replace("holding token ", ""));
    }

    private void signal(String signal, List<String> names) throws IOException, InterruptedException {
        for (String name : names) {
            assertEquals(0, new ProcessBuilder("sh", "-c", "kill -" + signal + " " + processes.get(name).pid()).start().waitFor());
        }
    }

    private void startHosts(List<String> hosts) throws IOException {
        for (String host : hosts) {
            start(host, "host", host, directory.resolve(host).toString());
        }
    }

    private void start(String name, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx200m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dcoordinator.ttlSeconds=" + TTL.toSeconds(),
                "-jar", "target/coordinator.jar", addresses));
        command.addAll(List.of(arguments));
        processes.put(name, new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(directory.resolve(name + ".log").toFile())).start());
    }

    /** Three pairs of free ports, below those that the system gives to outgoing connections. */
    private static String freeAddresses() {
        int first = new Random().ints(10_000, 30_000)
                .filter(port -> IntStream.range(port, port + 6).allMatch(CoordinatorIT::isFree)).findFirst().orElseThrow();
        return "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(first, first + 2, first + 4);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }
}
