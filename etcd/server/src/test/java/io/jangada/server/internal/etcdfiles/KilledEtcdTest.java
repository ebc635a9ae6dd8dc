// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.harness.FreePorts;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.MemberUrls;
import io.jangada.server.EtcdServer;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerFlags;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills etcd with SIGKILL under random requests, imports its directories, and compares the members with etcd on a copy.
 *
 * <p>{@code -Djangada.etcd} names the program, of version 3.7. {@code -Djangada.imports} is the number of clusters, and
 * {@code -Djangada.seed} the seed of the first. A seed decides the requests, but not their order or the moment of the kill.
 */
@Tag("thorough")
@EnabledIfSystemProperty(named = "jangada.etcd", matches = ".+", disabledReason = "needs -Djangada.etcd=PROGRAM, an etcd 3.7")
class KilledEtcdTest {
    private static final String ETCD = System.getProperty("jangada.etcd", "");
    private static final int CLIENTS = 3;
    /** A cluster mostly waits for elections and leases, so several run at once. */
    private static final int CLUSTERS_AT_ONCE = 4;

    /** How far etcd's database is behind its log. */
    private enum Lag {
        /** etcd writes its database every 100 ms. */
        USUAL,
        /** Only compactions, changes of users and the like make etcd write its database. */
        LONG_INTERVAL,
        /** The test puts back the database from before the requests, like that of a member whose apply loop hangs. */
        STALLED
    }

    /** One killed member, and the number of entries that only its log has. */
    private record Directory(Lag lag, int entries) {}

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void importedMembersHoldWhatEtcdHoldsOnACopy() throws Exception {
        long first = Long.getLong("jangada.seed", 0);
        Map<Long, Future<List<Directory>>> runs = new TreeMap<>();
        ExecutorService threads = Executors.newFixedThreadPool(CLUSTERS_AT_ONCE);
        for (long seed = first; seed < first + Long.getLong("jangada.imports", 20); seed++) {
            runs.put(seed, threads.submit(new Run(seed, folder.resolve("seed-" + seed))));
        }
        threads.shutdown();
        List<Directory> equal = new ArrayList<>();
        List<String> failed = new ArrayList<>();
        for (var run : runs.entrySet()) {
            try {
                equal.addAll(run.getValue().get());
            } catch (ExecutionException failure) {
                failed.add("seed " + run.getKey() + ": " + failure.getCause());
            }
        }
        for (Lag lag : Lag.values()) {
            int[] entries = equal.stream().filter(one -> one.lag() == lag)
                    .mapToInt(Directory::entries).toArray();
            System.out.printf(
                    "%s: %d directories are equal; %d of them had %d entries only in the log%n",
                    lag, entries.length, Arrays.stream(entries).filter(count -> count > 0).count(),
                    Arrays.stream(entries).sum());
        }
        assertThat(failed).isEmpty();
    }

    /** One cluster. Every tenth has three members, each with another lag. */
    private static final class Run implements Callable<List<Directory>> {
        private final long seed;
        private final Path killed;
        private final Path copy;
        private final SplittableRandom random;
        private final List<MemberUrls> places = new ArrayList<>();

        Run(long seed, Path folder) {
            this.seed = seed;
            this.killed = folder.resolve("killed");
            this.copy = folder.resolve("copy");
            this.random = new SplittableRandom(seed);
        }

        @Override
        public List<Directory> call() throws Exception {
            for (int i = 0; i < (seed % 10 == 9 ? 3 : 1); i++) {
                places.add(MemberUrls.free("m" + i));
            }
            runAndKill();
            List<Directory> directories = new ArrayList<>();
            for (MemberUrls place : places) {
                directories.add(new Directory(lag(place), entriesOnlyInTheLog(place)));
            }
            copy(killed, copy);
            List<String> expected = holdings(this::startEtcd).get(0);
            assertThat(holdings(this::startJangada))
                    .allSatisfy(lines -> assertThat(lines).containsExactlyElementsOf(expected));
            delete(killed);
            delete(copy);
            return directories;
        }

        private Lag lag(MemberUrls place) {
            List<Lag> all = List.of(Lag.values());
            return all.get(Math.floorMod(seed + places.indexOf(place), all.size()));
        }

        private static int clientPort(MemberUrls place) {
            return URI.create(place.clientUrl()).getPort();
        }

        private Path database(MemberUrls place) {
            return killed.resolve(place.name()).resolve("member/snap/db");
        }

        /** Both programs run a member with the same flags. */
        private List<String> flags(MemberUrls place, Path data) {
            boolean isAlone = places.size() == 1;
            List<String> flags = place.flags(data.resolve(place.name()), places);
            flags.addAll(List.of("--heartbeat-interval=" + (isAlone ? 10 : 30),
                    "--election-timeout=" + (isAlone ? 100 : 300), "--bcrypt-cost=4",
                    "--max-learners=2"));
            return flags;
        }

        private LoggedProcess etcd(MemberUrls place, Path data, List<String> more)
                throws IOException {
            List<String> flags = flags(place, data);
            flags.addAll(more);
            return new LoggedProcess(Files.createDirectories(data).resolve(place.name() + ".log"))
                    .start(List.of(ETCD), flags);
        }

        private void runAndKill() throws Exception {
            List<LoggedProcess> programs = new ArrayList<>();
            Map<Path, byte[]> stalled = new HashMap<>();
            AtomicBoolean isKilled = new AtomicBoolean();
            ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
            try {
                for (MemberUrls place : places) {
                    programs.add(etcd(place, killed,
                            lag(place) == Lag.USUAL
                                    ? List.of()
                                    : List.of("--backend-batch-interval=1h")));
                }
                for (MemberUrls place : places) {
                    programs.get(places.indexOf(place)).awaitReady();
                    if (lag(place) == Lag.STALLED) {
                        stalled.put(database(place), Files.readAllBytes(database(place)));
                    }
                }
                addRoot();
                sendRequests(clients, isKilled);
            } finally {
                programs.forEach(LoggedProcess::close);
                isKilled.set(true);
                clients.shutdown();
            }
            assertThat(clients.awaitTermination(10, TimeUnit.MINUTES)).isTrue();
            for (var database : stalled.entrySet()) {
                Files.write(database.getKey(), database.getValue());
            }
        }

        private void addRoot() {
            try (Client client = new Client(clientPort(places.get(0)))) {
                var _ = List.of(
                        client.auth().userAdd(AuthUserAddRequest.newBuilder().setName(Client.ROOT)
                                .setPassword(Client.ROOT).build()),
                        client.auth().userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                                .setUser(Client.ROOT).setRole(Client.ROOT).build()));
            }
        }

        /* Returns while the clients still send. */
        private void sendRequests(ExecutorService clients, AtomicBoolean isKilled)
                throws IOException, InterruptedException {
            boolean hasShortLease = random.nextInt(6) == 0;
            CountDownLatch left = new CountDownLatch(
                    random.nextInt(50, hasShortLease ? 2_500 : 700));
            int lastForKeys = random.nextBoolean() ? 0 : 40;
            List<String> urls = FreePorts.reserve(CLIENTS + 3).stream()
                    .map(port -> "http://127.0.0.1:" + port).toList();
            for (int i = 0; i < CLIENTS; i++) {
                int port = clientPort(places.get(i % places.size()));
                String ownUrl = urls.get(i);
                SplittableRandom own = random.split();
                clients.execute(() -> {
                    try (Client root = new Client(port); Client user = new Client(port)) {
                        RandomCalls calls = new RandomCalls(root, user, own,
                                urls.subList(CLIENTS, urls.size()), ownUrl,
                                hasShortLease);
                        while (!isKilled.get()) {
                            calls.call(left.getCount() < lastForKeys);
                            left.countDown();
                        }
                    }
                });
            }
            assertThat(left.await(5, TimeUnit.MINUTES)).as("etcd answers").isTrue();
        }

        private int entriesOnlyInTheLog(MemberUrls place) throws IOException {
            try (SnapshotFile database = SnapshotFile.open(database(place))) {
                return EtcdLog.read(killed.resolve(place.name()).resolve("member/wal"),
                        database.cluster().applied().index()).entries().size();
            }
        }

        /** A member that runs. */
        private record Started(Runnable awaitReady, Runnable stop) {}

        private interface Starter {
            Started start(MemberUrls place) throws Exception;
        }

        private Started startEtcd(MemberUrls place) throws IOException {
            LoggedProcess etcd = etcd(place, copy, List.of());
            return new Started(etcd::awaitReady, etcd::close);
        }

        private Started startJangada(MemberUrls place) throws Exception {
            EtcdServer server = EtcdServer.start(ServerFlags.config(
                    FlagValues.of(FlagArguments.parse(flags(place, killed)), Map.of())));
            return new Started(
                    () -> assertThat(server.ready()).succeedsWithin(Duration.ofMinutes(4)),
                    server::close);
        }

        /* The election decides which uncommitted entries survive. Of two members, the one with the longer log wins in both programs. So
         * the third member starts after the election. */
        private List<List<String>> holdings(Starter starter) throws Exception {
            List<Started> members = new ArrayList<>();
            List<Client> clients = new ArrayList<>();
            try {
                for (MemberUrls place : places) {
                    members.add(starter.start(place));
                    if (members.size() > places.size() / 2) {
                        for (Started member : members) {
                            member.awaitReady().run();
                        }
                    }
                }
                places.forEach(place -> clients.add(new Client(clientPort(place))));
                return Holdings.of(clients);
            } finally {
                clients.forEach(Client::close);
                members.forEach(member -> member.stop().run());
            }
        }
    }

    /* Leaves holes for zeros: etcd allocates 64 MB for each file of its log. */
    private static void copy(Path from, Path to) throws IOException {
        byte[] zeros = new byte[1 << 16];
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = to.resolve(from.relativize(file));
                Files.createDirectories(Objects.requireNonNull(target.getParent()));
                try (InputStream in = Files.newInputStream(file);
                        RandomAccessFile out = new RandomAccessFile(target.toFile(), "rw")) {
                    out.setLength(Files.size(file));
                    byte[] block = new byte[zeros.length];
                    for (long at = 0; at < out.length(); at += block.length) {
                        int bytes = in.readNBytes(block, 0, block.length);
                        if (!Arrays.equals(block, zeros)) {
                            out.seek(at);
                            out.write(block, 0, bytes);
                        }
                    }
                }
            }
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
