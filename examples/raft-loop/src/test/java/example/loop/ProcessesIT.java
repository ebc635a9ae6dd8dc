// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Real processes on the module path, with real disks and sockets. A failed test keeps their logs. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
@Timeout(600)
class ProcessesIT {
    private static final int MIB = 1 << 20;

    private final Processes members;
    private final History history = new History();

    ProcessesIT(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
        members = new Processes(directory);
    }

    @AfterEach
    void killAll() {
        members.close();
    }

    @Test
    void staysLinearizableWhenTheLeaderAndThenAllMembersAreKilled() throws Exception {
        members.bootstrap();
        var isDone = new AtomicBoolean();
        List<Future<?>> clients = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                for (long id = 1; id <= 3; id++) {
                    long member = id;
                    clients.add(threads.submit(() -> client(member, isDone)));
                }
                awaitProgress();
                long leader = leader();
                members.kill(leader);
                awaitProgress();
                members.start(leader, "restart");
                members.retry(leader, "GET", "/keys/0", "");
                members.kill(1, 2, 3);
                for (long id = 1; id <= 3; id++) {
                    members.start(id, "restart");
                }
                awaitProgress();
            } finally {
                isDone.set(true);
            }
        }
        for (Future<?> client : clients) {
            client.get();
        }
        history.assertLinearizable();
    }

    private Void client(long member, AtomicBoolean isDone) throws InterruptedException {
        for (int i = 0; !isDone.get(); i++) {
            String key = "/keys/" + i % 5;
            long number = history.nextNumber();
            boolean isPut = i % 2 == 0;
            Consumer<Response> recorder = isPut ? history.put(key, number) : history.get(key);
            Response response = members.call(member, isPut ? "PUT" : "GET", key,
                    isPut ? String.valueOf(number) : "");
            recorder.accept(response);
            if (response.status() >= 500) {
                Thread.sleep(50);
            }
        }
        return null;
    }

    private void awaitProgress() throws Exception {
        long before = history.answeredCount();
        Processes.await("100 responses", () -> history.answeredCount() > before + 100);
    }

    private long leader() throws Exception {
        long[] leader = {0};
        Processes.await("a leader", () -> {
            leader[0] = Long.parseLong(
                    members.retry(1, "GET", "/status", "").body().toUtf8().split("[= ]", -1)[1]);
            return leader[0] != 0;
        });
        return leader[0];
    }

    @Test
    @Tag("thorough")
    void aNewMemberGetsASnapshotAbove64MiB() throws Exception {
        members.bootstrap();
        int count = 70;
        for (int i = 0; i < count; i++) {
            long number = history.nextNumber();
            history.put("/keys/" + i, number)
                    .accept(members.retry(1, "PUT", "/keys/" + i, number + " ".repeat(MIB - 2)));
        }

        members.start(4, "join");
        members.retry(2, "PUT", "/members/4", members.peerAddress(4));

        for (int i = 0; i < count; i++) {
            history.get("/keys/" + i).accept(members.retry(4, "GET", "/keys/" + i, ""));
        }
        assertEquals(2L * count, history.answeredCount());
        history.assertLinearizable();
        try (Stream<Path> files = Files.list(members.data().resolve("4/snap"))) {
            assertTrue(files.anyMatch(file -> file.toFile().length() > 64 * MIB));
        }
    }

    @Test
    @Tag("thorough")
    void aMemberFollowsALeaderThatJoinedWhileItWasDown() throws Exception {
        members.start(1, "bootstrap " + members.peerAddress(1));
        for (long id = 2; id <= 4; id++) {
            members.start(id, "join");
            members.retry(1, "PUT", "/members/" + id, members.peerAddress(id));
            members.retry(id, "GET", "/keys/pear", "");
            if (id == 3) {
                members.kill(2);
            }
        }
        members.retry(4, "DELETE", "/members/1", "");
        members.retry(4, "PUT", "/keys/pear", "ripe");
        members.start(5, "join");
        members.retry(4, "PUT", "/members/5", members.peerAddress(5));
        members.retry(5, "DELETE", "/members/3", "");
        members.kill(1, 3);

        members.start(2, "restart");

        assertEquals("ripe", members.retry(2, "GET", "/keys/pear", "").body().toUtf8());
    }

    @Test
    @Tag("thorough")
    void theReadmesStepsWork() throws Exception {
        Process cluster = members.run("cluster", List.of("./cluster", "--trace"));
        assertEquals(Response.DONE, members.retry(1, "PUT", "/keys/pear", "ripe"));
        assertEquals("ripe", members.retry(2, "GET", "/keys/pear", "").body().toUtf8());
        assertTrue(members.output("cluster")
                .contains("1  propc     Node.propose            /keys/pear"));

        List<ProcessHandle> three = cluster.children().toList();
        cluster.destroy();
        cluster.waitFor();
        assertEquals(3, three.size());
        assertFalse(three.stream().anyMatch(ProcessHandle::isAlive));
        assertFalse(members.output("cluster").contains("Exception"), members.output("cluster"));

        members.run("cluster", List.of("./cluster"));
        members.start(4, "join");
        members.retry(1, "PUT", "/members/4", members.peerAddress(4));
        assertEquals("ripe", members.retry(4, "GET", "/keys/pear", "").body().toUtf8());
        members.retry(1, "DELETE", "/members/4", "");
        assertEquals(Response.CONFLICT,
                members.retry(1, "PUT", "/members/4", members.peerAddress(4)));
    }

    @Test
    @Tag("thorough")
    void aNewClusterRefusesALeftoverMember() throws Exception {
        Process old = members.run("cluster", List.of("./cluster"));
        members.retry(1, "PUT", "/keys/pear", "ripe");
        members.start(4, "join");
        members.retry(1, "PUT", "/members/4", members.peerAddress(4));
        members.retry(4, "GET", "/keys/pear", "");
        old.destroy();
        old.waitFor();
        Files.move(members.data(), members.data().resolveSibling("old"));
        Files.createDirectory(members.data());

        members.run("cluster", List.of("./cluster"));

        Processes.await("a refusal",
                () -> members.output("member4").contains("is not this member's cluster"));
        assertEquals(Response.ABSENT, members.retry(1, "GET", "/keys/pear", ""));
    }

    @Test
    @Tag("thorough")
    void theScriptFailsIfItsMembersHaveLostTheirData() throws Exception {
        Files.writeString(Files.createDirectory(members.data()).resolve("cluster-id"), "7");

        assertEquals(1, members.run("cluster", List.of("./cluster")).waitFor());
        assertTrue(members.output("cluster").contains("has no log"), members.output("cluster"));
    }

    @Test
    @Tag("thorough")
    void badInputGetsAnErrorAndHarmsNothing() throws Exception {
        assertEquals(1, members.start(1, "restart").waitFor());
        assertTrue(members.output("member1").contains("has no log"), members.output("member1"));
        assertEquals(1, members.start(2, "bootstrap " + members.peerAddress(2)).waitFor());
        assertTrue(members.output("member2").contains("not among the 1 founders"),
                members.output("member2"));

        members.start(1, "bootstrap " + members.peerAddress(1));
        assertEquals(400, members.retry(1, "PUT", "/members/2", "nowhere").status());
        assertEquals(400, members.retry(1, "PUT", "/members/2", "host:65536").status());
        assertEquals(400, members.retry(1, "PUT", "/members/0", "host:1").status());
        assertEquals(400, members.retry(1, "PUT", "/keys/a%20b", "").status());
        assertEquals(413, members.retry(1, "PUT", "/keys/a", " ".repeat(MIB + 1)).status());
        assertEquals(Response.DONE, members.retry(1, "PUT", "/keys/a", ""));
        assertEquals("", members.retry(1, "GET", "/keys/a", "").body().toUtf8());
    }

    @Test
    @Tag("thorough")
    void aMemberWhoseDiskFailsSaysSoAndExits() throws Exception {
        Process member = members.start(1, "bootstrap " + members.peerAddress(1));
        members.retry(1, "PUT", "/keys/a", "");
        Files.move(members.data().resolve("1/snap"), members.data().resolve("elsewhere"));

        Processes.await("the exit",
                () -> members.call(1, "PUT", "/keys/a", "").status() != 200 && !member.isAlive());

        assertEquals(1, member.exitValue());
        assertTrue(members.output("member1").contains("cannot handle a Ready"),
                members.output("member1"));
    }
}
