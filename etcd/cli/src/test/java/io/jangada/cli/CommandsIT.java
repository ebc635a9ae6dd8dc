// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Tests commands that need a process, or a state that they cannot create themselves. {@link EtcdctlTranscriptTest} covers the others. */
@Tag("thorough")
@Tag("program")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CommandsIT {
    private static final String PATIENT = "--command-timeout=60s";

    /** The result of a command: exit code, output and errors. */
    private record Ran(int exitCode, String out, String error) {}

    @SuppressWarnings("NullAway.Init") // Set in start().
    private Cluster cluster;
    @SuppressWarnings("NullAway.Init") // Set in start().
    private String endpoint;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        cluster = new Cluster(1, folder, "--bcrypt-cost", "4").start();
        endpoint = cluster.endpoints();
    }

    @AfterAll
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(4)
    void leases() throws Exception {
        String lease = lease();
        assertThat(process("lease", "revoke", lease).output())
                .isEqualTo("lease " + lease + " revoked\n");
        assertThat(ours("lease", "keep-alive", lease).out())
                .isEqualTo("lease " + lease + " expired or revoked.\n");
    }

    @Test
    @Order(6)
    void alarms() throws Exception {
        String id = output("endpoint", "status").split(", ", -1)[1];
        String member = Long.toUnsignedString(Long.parseUnsignedLong(id, 16));
        raise(member);
        assertThat(output("alarm", "list"))
                .isEqualTo("memberID:" + member + " alarm:NOSPACE\n");
        assertThat(output("alarm", "list", "-w", "fields", "--hex"))
                .endsWith("\"MemberID\" : " + id + "\n\"AlarmType\" : NOSPACE\n\n");
        Ran unhealthy = ours("endpoint", "health");
        assertThat(unhealthy).isEqualTo(new Ran(1, "", endpoint
                + " is unhealthy: failed to commit proposal: Active Alarm(s): NOSPACE \n"
                + "Error: unhealthy cluster\n"));
        assertThat(output("alarm", "disarm", "-w", "json"))
                .isEqualTo("{\"alarms\":[{\"memberID\":" + member + ",\"alarm\":1}]}\n");
        assertThat(output("alarm", "disarm")).isEmpty();
    }

    private void raise(String member) throws Exception {
        assertThat(Program.run(Map.of(), List.of("curl", "-s", "-d",
                "{\"action\":\"ACTIVATE\",\"memberID\":\"" + member
                        + "\",\"alarm\":\"NOSPACE\"}",
                "http://" + endpoint + "/v3/maintenance/alarm")).output()).contains("NOSPACE");
    }

    @Test
    @Order(7)
    void membersAreAddedAndRemoved() throws Exception {
        String url = "http://127.0.0.1:" + Cluster.freeAddress("m9").peerPort();
        Ran added = ours("member", "add", "m9", "--peer-urls=" + url, "--learner");
        assertThat(added.out())
                .matches("Member +\\p{XDigit}+ added as learner to cluster +\\p{XDigit}+\n\n"
                        + "ETCD_NAME=\"m9\"\nETCD_INITIAL_CLUSTER=\".*m9=" + url + ".*\"\n"
                        + "ETCD_INITIAL_ADVERTISE_PEER_URLS=\"" + url + "\"\n"
                        + "ETCD_INITIAL_CLUSTER_STATE=\"existing\"\n");
        String id = added.out().trim().split(" +", -1)[1];
        String other = "http://127.0.0.1:" + Cluster.freeAddress("m9").peerPort();
        assertThat(output("member", "update", id, "--peer-urls=" + other))
                .matches("Member +" + id + " updated in cluster +\\p{XDigit}+\n");
        Ran refused = ours("member", "promote", id);
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.error()).contains("in sync with leader");
        assertThat(output("member", "remove", id))
                .matches("Member +" + id + " removed from cluster +\\p{XDigit}+\n");
    }

    @Test
    @Order(8)
    void locksAndElections() throws Exception {
        assertThat(firstLines("lock", "h")).matches("h/[0-9a-f]+\n");
        assertThat(process("lock", "p", "--", "sh", "-c",
                "echo $ETCD_LOCK_KEY | cut -d/ -f1; exit 5"))
                .isEqualTo(new Program.Result(5, "p\nError: exit status 5\n"));
        assertThat(process("lock", "p", "nosuchprogram").output()).isEqualTo(
                "Error: exec: \"nosuchprogram\": executable file not found in $PATH\n");
        assertThat(firstLines("elect", "e", "me")).matches("e/[0-9a-f]+\nme");
        assertThat(output("get", "--prefix", "p/")).as("the lock is released").isEmpty();
        Cluster.await("the leader to resign", 120,
                () -> output("get", "--prefix", "e/").isEmpty());
    }

    /** The launcher changes the locale and signals for the JVM. A child program must get the user's own. */
    @Test
    @Order(9)
    void childProgramHasTheUsersLocaleAndSignals() {
        String program = "echo $LC_ALL; sh -c 'kill -ALRM $$' 2>/dev/null; [ $? -gt 128 ] && echo ended";
        assertThat(Program.run(Map.of("LC_ALL", "C"), List.of(Program.path(),
                "--endpoints=" + endpoint, PATIENT, "lock", "p", "--", "sh", "-c", program))
                .output())
                .startsWith("C\n").endsWith("ended\n");
    }

    /** The first two lines that a command prints. The command is then terminated, and must exit with 0. */
    private String firstLines(String... arguments) throws Exception {
        Process process = start(arguments);
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            String first = lines.readLine();
            String second = first != null && first.startsWith("{") ? "" : lines.readLine();
            process.toHandle().destroy(); // Process.destroy would also close the output.
            assertThat(process.waitFor()).isZero();
            return first + "\n" + second;
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    @Order(9)
    void watches() throws Exception {
        String from = Long.toString(revision() + 1);
        output("put", "w/a", "1");
        output("put", "w/a", "2\n3");
        output("del", "w/a");
        output("put", "w/end", "");
        assertThat(untilEnd(start("watch", "--prefix", "--prev-kv", "--rev=" + from, "w/"),
                "w/end", "none")).isEqualTo(
                        "PUT\nw/a\n1\nPUT\nw/a\n1\nw/a\n2\n3\nDELETE\nw/a\n2\n3\nw/a\n\nPUT\nw/end\n");
        assertThat(untilEnd(start("watch", "--prefix", "--rev=" + from, "-w", "json", "w/"),
                "dy9lbmQ", "none")).startsWith("{\"Header\":{\"cluster_id\":")
                .contains("\"Events\":[{\"kv\":{\"key\":\"dy9h\",")
                .endsWith("\"CompactRevision\":0,\"Canceled\":false,\"Created\":false,"
                        + "\"CancelReason\":\"\"}\n");
    }

    @Test
    @Order(10)
    void watchesRunPrograms() throws Exception {
        String from = Long.toString(revision() + 1);
        output("put", "x", "a b");
        Process watch = start("watch", "x", "--rev=" + from, "--", "sh", "-c",
                "echo $ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY $ETCD_WATCH_VALUE; exit 1");
        assertThat(watch.waitFor()).isOne();
        assertThat(new String(watch.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .startsWith("PUT\nx\na b\n\"PUT\" \"x\" \"a b\"\ncommand [\"sh\" \"-c\" ")
                .endsWith("error (exit status 1)\n");
    }

    @Test
    @Order(11)
    void interactiveWatches() throws Exception {
        String from = Long.toString(revision() + 1);
        output("put", "y", "1");
        Process watch = start("watch", "-i");
        try (BufferedReader lines = watch.inputReader(StandardCharsets.UTF_8)) {
            watch.getOutputStream().write(("foo\nwatch y --rev " + from + "\n")
                    .getBytes(StandardCharsets.UTF_8));
            watch.getOutputStream().flush();
            assertThat(List.of(lines.readLine(), lines.readLine(), lines.readLine(),
                    lines.readLine())).containsExactly(
                            "Invalid command foo (only support watch)", "PUT", "y", "1");
            watch.getOutputStream().write("progress\n".getBytes(StandardCharsets.UTF_8));
            watch.getOutputStream().flush();
            assertThat(lines.readLine()).isEqualTo("progress notify: " + revision());
            watch.getOutputStream().close();
            assertThat(lines.readLine())
                    .isEqualTo("Error: error reading watch request line: EOF");
            assertThat(watch.waitFor()).isEqualTo(3);
        } finally {
            watch.destroyForcibly();
        }
    }

    @Test
    @Order(12)
    void flagsMayComeFromTheEnvironment() throws Exception {
        assertThat(Program.run(Map.of("ETCDCTL_ENDPOINTS", endpoint, "ETCDCTL_WRITE_OUT", "json",
                "ETCD_LIMIT", "x"), List.of(Program.path(), PATIENT, "get", "none")).output())
                .startsWith("{\"header\":{\"cluster_id\":");
        String away = "127.0.0.1:" + FreePorts.reserve(1).getFirst();
        Cluster.await("a refused connection within the timeout", 120, () -> {
            long start = System.nanoTime();
            String output = Program
                    .here("--endpoints=" + away, "--command-timeout=500ms", "get", "k").output();
            assertThat(System.nanoTime() - start).isGreaterThan(500_000_000L);
            assertThat(output).endsWith("Error: context deadline exceeded\n");
            return output.startsWith("cannot connect to " + away + ": ");
        });
        assertThat(Program.jangada("--endpoints=" + away + "," + endpoint, PATIENT, "get", "none"))
                .isEqualTo(new Program.Result(0, ""));
        assertThat(Program.jangada("--endpoints=" + away, "--command-timeout=300ms",
                "endpoint", "status")).isEqualTo(new Program.Result(1,
                        "Failed to get the status of endpoint " + away
                                + " (context deadline exceeded)\n"));
    }

    @Test
    @Order(13)
    void mirrors() throws Exception {
        for (int i = 0; i < 3; i++) {
            output("put", "from/" + i, "v" + i);
        }
        Process mirror = start("make-mirror", "--prefix=from/", "--dest-prefix=to/", endpoint);
        try {
            Cluster.await("the keys to be copied", 60,
                    () -> output("get", "--prefix", "to/")
                            .equals("to/0\nv0\nto/1\nv1\nto/2\nv2\n"));
            output("del", "from/1");
            output("put", "from/2", "changed");
            Cluster.await("the changes to be copied", 60,
                    () -> output("get", "--prefix", "to/")
                            .equals("to/0\nv0\nto/2\nchanged\n"));
        } finally {
            mirror.destroyForcibly();
        }
    }

    private String lease() {
        return output("lease", "grant", "600").split(" ", -1)[1];
    }

    private long revision() {
        return Long.parseLong(output("get", "none", "-w", "json")
                .replaceAll(".*\"revision\":(\\d+).*\n", "$1"));
    }

    /** Runs a command in this JVM, which is faster. */
    private Ran ours(String... arguments) {
        Transcript.Ran ran = Program.inThisJvm("", withEndpoint(arguments));
        return new Ran(ran.exitCode(), ran.out().toStringUtf8(),
                ran.error());
    }

    /** The same for a command that must succeed. Returns its output. */
    private String output(String... arguments) {
        Ran ran = ours(arguments);
        assertThat(ran.exitCode()).as("%s", ran).isZero();
        return ran.out();
    }

    private Program.Result process(String... arguments) throws Exception {
        return Program.jangada(withEndpoint(arguments).toArray(new String[0]));
    }

    private Process start(String... arguments) throws IOException {
        List<String> command = withEndpoint(arguments);
        command.addFirst(Program.path());
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        return builder.start();
    }

    private List<String> withEndpoint(String... arguments) {
        var all = new ArrayList<>(List.of("--endpoints=" + endpoint, PATIENT));
        all.addAll(List.of(arguments));
        return all;
    }

    /** The output of a watch, up to a line that contains one of {@code ends}. */
    private static String untilEnd(Process watch, String... ends) throws IOException {
        var told = new StringBuilder();
        try (BufferedReader lines = watch.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                told.append(line).append('\n');
                if (List.of(ends).stream().anyMatch(line::contains)) {
                    return told.toString();
                }
            }
            throw new AssertionError("the watch ended: " + told);
        } finally {
            watch.destroyForcibly();
        }
    }
}
