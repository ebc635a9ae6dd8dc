// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.torture;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.jangada.checker.Verdict;
import io.jangada.checker.history.KeyRange;
import io.jangada.checker.history.Operation;
import io.jangada.checker.history.Request;
import io.jangada.checker.history.Response;
import io.jangada.checker.revision.RevisionChecker;
import io.jangada.harness.LoggedProcess;
import io.jangada.proof.move.Site;
import io.jangada.proof.move.Sites;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Moves between three etcd and three Jangada members, to and fro. In each move, one {@code kill -9} hits the follower or a member at a
 * random moment, and another one hits any process during the switch. The clients send writes to both clusters all the time.
 * {@code -Djangada.moves} sets the number of moves; each ten have new clusters and a new seed.
 */
@Tag("thorough")
@Tag("moves")
class MoveKillsIT {
    private static final int MOVES = Integer.getInteger("jangada.moves", 2);
    private static final int MOVES_A_SEED = 10;
    private static final int KEYS = 10;

    private final Clock clock = new Clock();
    private final List<Site> both = new ArrayList<>();
    /** By revision, the cluster that has acknowledged a put. */
    private final ConcurrentSkipListMap<Long, Integer> acceptedBy = new ConcurrentSkipListMap<>();
    /** Twice the number of finished moves, and one more during a switch. */
    private volatile int phase;
    /** Before the first follower, the new cluster accepts writes like any other. */
    private volatile boolean hasStandby;
    private volatile boolean isOver;

    static LongStream seeds() {
        return LongStream.range(0, Math.ceilDiv(MOVES, MOVES_A_SEED))
                .map(i -> Long.getLong("jangada.seed", 1) + i);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void oneClusterAtATimeAcceptsWritesAndTheHistoryIsRight(long seed,
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        System.out.println("seed " + seed + ", logs in " + folder);
        var random = new SplittableRandom(seed);
        ScheduledExecutorService threads = Executors.newScheduledThreadPool(5);
        try (Sites sites = new Sites(folder)) {
            both.addAll(List.of(sites.etcd(3).withUsers(), sites.jangada(3)));
            Watcher watcher = new Watcher(KeyRange.all(), false, both.getLast().asApp(), 0, clock,
                    threads);
            List<Future<List<Operation>>> clients = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                int id = i;
                SplittableRandom own = random.split();
                clients.add(threads.submit(() -> runClient(id, own)));
            }
            int moveCount = Math.min(MOVES, MOVES_A_SEED);
            Watcher atEtcd = new Watcher(KeyRange.all(), false, both.getFirst().asApp(), 0, clock,
                    threads);
            atEtcd.begin();
            for (int i = 0; i < moveCount; i++) {
                move(sites, i, random, i == 0 ? watcher::begin : () -> {});
            }
            isOver = true;
            List<List<Operation>> records = new ArrayList<>();
            for (Future<List<Operation>> client : clients) {
                records.add(client.get());
            }

            List<Integer> inOrder = List.copyOf(acceptedBy.values());
            assertThat(IntStream.range(1, inOrder.size())
                    .filter(i -> !inOrder.get(i).equals(inOrder.get(i - 1))))
                    .as("changes of the cluster that accepts writes").hasSize(moveCount);
            awaitEvents(atEtcd, 0);
            awaitEvents(watcher, 1);
            both.forEach(site -> Site.await(() -> "one hash, not " + site.hashes(0),
                    () -> site.hashes(0).size() == 1));
            Verdict verdict = RevisionChecker
                    .check(Torture.history(records, List.of(watcher, atEtcd)));
            if (verdict instanceof Verdict.Violated found) { // Its own text has all events of a watch.
                throw new AssertionError(
                        found.kind() + ": " + found.what() + " " + found.operations());
            }
            assertThat(verdict).isInstanceOf(Verdict.Passed.class);
            System.out.println(verdict);
        } finally {
            isOver = true;
            threads.shutdownNow();
        }
    }

    private void move(Sites sites, int number, SplittableRandom random, Runnable whenFollowing)
            throws IOException {
        int from = number % 2;
        Site source = both.get(from);
        Site target = both.get(1 - from);
        awaitPutAt(from);
        LoggedProcess follow = sites.migrate("follow", source, target, "--hash-interval=2s")
                .says(hasStandby ? "following" : "filling");
        hasStandby = true;
        kill(Map.of("follow", follow), 1_000, random);
        follow.says("following");
        whenFollowing.run();

        phase = 2 * number + 1;
        LoggedProcess change = sites
                .migrate("switch", source, target, "--max-pause=1m", "--wait=3m",
                        "--skip-lease-wait")
                .says("stopping the writes");
        kill(Map.of("follow", follow, "switch", change), 400, random);
        for (int i = 0; i < 3 && change.awaitExit() != 0; i++) {
            System.out.println("  "
                    + change.says("the source is open again").output().lines().toList().getLast());
            awaitPutAt(from);
            change.restart();
        }
        change.exits(0);
        follow.exits(0);
        phase = 2 * number + 2;
        awaitPutAt(1 - from);
    }

    private void kill(Map<String, LoggedProcess> commands, int withinMillis,
            SplittableRandom random)
            throws IOException {
        TreeMap<String, LoggedProcess> victims = new TreeMap<>(commands);
        victims.put("etcd", both.getFirst().members().get(random.nextInt(3)));
        victims.put("Jangada", both.getLast().members().get(random.nextInt(3)));
        var victim = List.copyOf(victims.entrySet()).get(random.nextInt(victims.size()));
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(withinMillis)));
        victim.getValue().close();
        System.out.println("phase " + phase + ": killed " + victim.getKey()
                + (commands.containsKey(victim.getKey())
                        ? " after: " + victim.getValue().output().lines().toList().getLast()
                        : ""));
        victim.getValue().restart();
        both.forEach(Site::awaitMembers);
    }

    private void awaitPutAt(int site) {
        int count = acceptedBy.size();
        Site.await(() -> "a put at cluster " + site,
                () -> acceptedBy.size() > count && acceptedBy.lastEntry().getValue() == site);
    }

    /* A watch without events would pass the check. */
    private void awaitEvents(Watcher watcher, int site) throws InterruptedException {
        long last = acceptedBy.descendingMap().entrySet().stream()
                .filter(put -> put.getValue() == site).findFirst().orElseThrow().getKey();
        assertThat(watcher.awaitRevision(last, clock.nanos() + TimeUnit.MINUTES.toNanos(4)))
                .as("the watch of cluster %s has revision %s", site, last).isTrue();
    }

    private List<Operation> runClient(int id, SplittableRandom random) {
        Requests requests = new Requests(id, KEYS, random.split());
        List<Operation> record = new ArrayList<>();
        while (!isOver) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(30));
            int begun = phase;
            Request request = allowed(requests.next(), begun, requests);
            boolean writesKeys = request instanceof Request.Op
                    && !(request instanceof Request.Range);
            int site = writesKeys && hasStandby ? random.nextInt(2) : begun / 2 % 2;
            Channel member = request instanceof Request.Compact
                    ? both.get(site).asRoot()
                    : both.get(site).asApp().get(random.nextInt(3));
            long calledNanos = clock.nanos();
            Response response = Caller.call(member, request, 4_000, MoveKillsIT::failure);
            if (response instanceof Response.Put put) {
                assertThat(acceptedBy.put(put.revision(), site))
                        .as("another put at revision %s", put.revision()).isNull();
            }
            // After a switch, an etcd source answers reads with old data.
            if (!(request instanceof Request.Range) || (phase == begun && begun % 2 == 0)) {
                record.add(new Operation(record.size(), id, calledNanos, clock.nanos(), request,
                        response));
                requests.observe(response);
            }
        }
        return record;
    }

    /* An etcd that follows needs the history since its revision, and leases that outlast a restart of the follower. */
    private Request allowed(Request request, int phase, Requests requests) {
        return switch (request) {
            case Request.LeaseGrant grant -> new Request.LeaseGrant(grant.lease(), 3_600);
            case Request.Compact _ when phase % 4 != 0 -> requests.put(0);
            // Debian's etcd drops the deletions of the compact revision itself, so a watch from there would miss them, also at a copy.
            case Request.Compact(long revision) ->
                new Request.Compact(Objects.requireNonNullElse(acceptedBy.floorKey(revision), 1L));
            default -> request;
        };
    }

    private static Response failure(StatusRuntimeException failed) {
        boolean isClosed = Stream.of("corrupt cluster", "standby", "permission denied")
                .anyMatch(String.valueOf(failed.getMessage())::contains);
        return isClosed ? new Response.Refused(Response.Reason.OTHER) : Caller.failure(failed);
    }
}
