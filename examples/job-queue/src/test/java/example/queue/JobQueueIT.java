// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import example.queue.JobCommand.Add;
import example.queue.JobCommand.Cancel;
import example.queue.JobCommand.Take;
import io.jangada.client.RaftClient;
import io.jangada.raftnode.CallException;
import io.jangada.raftnode.TypedGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Hosts and workers in processes of their own, which the test kills. It operates the cluster only with {@code jangada groups}. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JobQueueIT {
    private static final Duration LONG = Duration.ofMinutes(2);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final int firstPort = freePorts();
    private final String seeds = IntStream.rangeClosed(1, 3).mapToObj(id -> "127.0.0.1:" + (port(id) + 1))
            .collect(Collectors.joining(","));
    private final Map<String, Process> processes = new ConcurrentHashMap<>();
    private final List<CompletableFuture<Optional<Job>>> added = new ArrayList<>();

    @AfterEach
    void killAll() throws InterruptedException {
        for (String name : List.copyOf(processes.keySet())) {
            kill(name);
        }
    }

    @Test
    void eachJobIsFinishedOnceThroughKillsAnUpgradeAndAMove() throws Exception {
        for (int id = 1; id <= 3; id++) {
            host("host", id, 1);
        }
        try (RaftClient client = Main.client(seeds).timeout(LONG).open()) {
            assertEquals(new Job(1, 0, "unwanted"), queue(client).call(new Add("unwanted")).orElseThrow());
            assertEquals(new Job(1, 1, "unwanted"), queue(client).call(new Take(Duration.ofDays(1))).orElseThrow());
            addJobs(client);
            added.forEach(JobQueueIT::result);
            assertTrue(queue(client).call(new Take(Duration.ofSeconds(1))).isPresent()); // This worker never returns.

            upgrade(client);
            assertEquals(1, queue(client).call(new Cancel(1)).orElseThrow().id());
            changeMembers(client);

            assertEquals(added.size(), added.stream().map(job -> result(job).id()).distinct().count());
            while (count(client, Job.State.READY) + count(client, Job.State.LEASED) > 0 || count(client, Job.State.DONE) < added.size()) {
                Thread.sleep(200);
            }
            assertEquals(added.size(), count(client, Job.State.DONE));
        }
        List<String> finished = Files.readAllLines(directory.resolve("worker.log")).stream()
                .filter(line -> line.startsWith("finished ")).toList();
        assertEquals(finished.size(), Set.copyOf(finished).size());
        groups("compare", "1");
        groups("export", "1", "backup", "--member", "4");
        assertTrue(Files.size(directory.resolve("host4/exports/backup")) > 0);
    }

    /** Each host dies as the leader, together with the worker, and returns in version 2. */
    private void upgrade(RaftClient client) throws Exception {
        start("worker", 1, "work", seeds, "2");
        for (int id = 1; id <= 3; id++) {
            try (RaftClient impatient = Main.client(seeds).timeout(Duration.ofSeconds(2)).open()) {
                assertThrows(CallException.class, () -> queue(impatient).call(new Cancel(1)), "a new command before the end of the upgrade");
            }
            awaitOutput("\"leader\":\"" + id + "\"", "transfer", "1", Integer.toString(id));
            addJobs(client);
            result(added.get(added.size() - 40));
            kill("host" + id);
            kill("worker");
            host("host", id, 2);
            start("worker", 2, "work", seeds, "2");
            awaitOutput("\\{\"member\":\"" + id + "\",\"role\":\"\\w+\",\"version\":2,[^}]*\"problems\":\\[]", "show", "1");
        }
    }

    /** One member moves to a new host. Another one dies for good, and is replaced. */
    private void changeMembers(RaftClient client) throws Exception {
        groups("snapshot", "1");
        host("join", 4, 2);
        addJobs(client);
        groups("move", "1", "1", "4", "127.0.0.1:" + port(4));
        kill("host1");
        addJobs(client);
        kill("host2");
        awaitOutput("\"member\":\"2\",\"role\":\"no answer\"", "show", "1");
        groups("remove", "1", "2");
        host("join", 5, 2);
        groups("add", "1", "5", "127.0.0.1:" + port(5));
        awaitOutput("\"voters\":\\[\"3\",\"4\",\"5\"]", "list");
    }

    private void addJobs(RaftClient client) {
        for (int i = 0; i < 50; i++) {
            added.add(queue(client).callAsync(new Add("job " + added.size())));
        }
    }

    private static TypedGroup<JobCommand, Optional<Job>, Job.State, Long> queue(RaftClient client) {
        return client.group(Protocol.GROUP, Protocol.SCHEMA);
    }

    private static Job result(CompletableFuture<Optional<Job>> call) {
        return call.join().orElseThrow();
    }

    private static long count(RaftClient client, Job.State state) throws CallException, InterruptedException {
        return queue(client).read(state).value();
    }

    private void groups(String... arguments) throws Exception {
        Process command = launch(arguments);
        String output = output(command);
        assertEquals(0, command.waitFor(), output);
    }

    private void awaitOutput(String pattern, String... arguments) throws Exception {
        long endNanos = System.nanoTime() + LONG.toNanos();
        String output = "";
        while (!Pattern.compile(pattern).matcher(output).find()) {
            assertTrue(System.nanoTime() < endNanos, output);
            output = output(launch(arguments));
        }
    }

    private Process launch(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(System.getProperty("jangada.program"), "groups"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--hosts", seeds, "--cluster-id", "7", "-w", "json"));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    private static String output(Process process) throws IOException {
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private void host(String how, int id, int version) throws IOException {
        String members = IntStream.rangeClosed(1, Math.max(3, id)).mapToObj(one -> one + "=127.0.0.1:" + port(one))
                .collect(Collectors.joining(","));
        start("host" + id, version, how, Integer.toString(id), directory.resolve("host" + id).toString(), members);
    }

    private void start(String name, int version, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx200m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Djava.io.tmpdir=" + directory,
                "-Dqueue.version=" + version, "-jar", "target/job-queue.jar"));
        command.addAll(List.of(arguments));
        processes.put(name, new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve(name + ".log").toFile())).start());
    }

    private void kill(String name) throws InterruptedException {
        processes.remove(name).destroyForcibly().waitFor();
    }

    private int port(int id) {
        return firstPort + 2 * (id - 1);
    }

    /** The first of ten free ports, below those that the system gives to outgoing connections. */
    private static int freePorts() {
        return new Random().ints(10_000, 30_000)
                .filter(first -> IntStream.range(first, first + 10).allMatch(JobQueueIT::isFree)).findFirst().orElseThrow();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }
}
