// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.HashKVRequest;
import io.jangada.api.etcd.HashKVResponse;
import io.jangada.api.etcd.MoveLeaderRequest;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.mvcc.rocksdb.RocksLimits;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import io.jangada.server.internal.apply.Applier;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A cluster of real processes under load, whose members may run different releases. It prints each step. Each wait fails as soon as a
 * member ends that the test did not stop. For one thread.
 */
final class MixedCluster {
    /** The maximum heap of a member. */
    enum Heap {
        /** Less than the {@link BulkKeys} need. The oldest release starts only if it gets all three sizes. */
        SMALL("-Xms48m -Xmn16m -Xmx128m"), DEFAULT("");

        private final String options;

        Heap(String options) {
            this.options = options;
        }
    }

    /** The steps of a test. */
    interface Script {
        void run(MixedCluster cluster) throws IOException, InterruptedException;
    }

    /** Until a member has logged this, SIGTERM ends an earlier release with an error code. */
    static final String STARTED = "\"msg\":\"started";

    private static final Duration WAIT_MAX = Duration.ofMinutes(3);
    private static final Duration POLL = Duration.ofMillis(40);
    private static final int WRITES_A_STEP = 10;
    private static final String VOTES_AGAIN = "member has caught up and votes again";
    private static final String STARTS_AGAIN = "the member starts again";
    private static final String NEEDS_SNAPSHOT = "needs a snapshot";
    private static final String VERSION_RAISED = "all members know a newer version";

    private final long beginNanos = System.nanoTime();
    private final Ledger ledger = new Ledger();
    private final List<MemberProcess> members;
    private final Logins logins;
    private final PacedLoad load;
    /** The members that must be running, with their programs. */
    private final Map<MemberProcess, Release> running = new HashMap<>();
    /** The members that lost their data and do not vote yet, each with the length of its log at the loss. */
    private final Map<MemberProcess, Integer> wiped = new HashMap<>();
    /** The members that have run this build, each with the length of its log before that. */
    private final Map<MemberProcess, Integer> upgraded = new HashMap<>();

    private MixedCluster(List<MemberProcess> members, List<Heap> heaps, Logins logins) {
        this.logins = logins;
        this.members = List.copyOf(members);
        for (int i = 0; i < members.size(); i++) {
            members.get(i).environment("JANGADA_JAVA_OPTS",
                    MemberProcess.JAVA_OPTIONS + " " + heaps.get(i).options);
        }
        load = new PacedLoad(members, ledger);
    }

    /**
     * Begins a cluster with the release {@code first}, and runs {@code script}. Then asserts that the members agree, and have kept every
     * promise of the {@link #ledger}.
     *
     * @param heaps one for each member
     * @param flags for all members of all releases
     */
    static void run(Path folder, Release first, List<Heap> heaps, List<String> flags, Script script)
            throws IOException, InterruptedException {
        run(folder, first, heaps, flags, UnaryOperator.identity(), script);
    }

    /** The same for three members that connect to each other with mutual TLS. */
    static void runWithPeerTls(Path folder, Release first, List<String> flags, Script script)
            throws IOException, InterruptedException {
        PeerTls keys = new TestAuthority(folder, "ca").mutual("peer", "127.0.0.1");
        run(folder, first, Collections.nCopies(3, Heap.DEFAULT), flags,
                plain -> plain.withMutualPeers(keys), script);
    }

    private static void run(Path folder, Release first, List<Heap> heaps, List<String> flags,
            UnaryOperator<Transport> secure, Script script)
            throws IOException, InterruptedException {
        var all = new ArrayList<>(List.of(Cluster.STEADY));
        all.addAll(flags);
        var logins = new Logins();
        try (var processes = new Cluster(secure.apply(logins.transport()), heaps.size(), folder,
                all.toArray(String[]::new))) {
            var cluster = new MixedCluster(processes.members(), heaps, logins);
            try {
                cluster.print("begin with " + first + " heaps=" + heaps + " flags=" + flags);
                cluster.start(cluster.members, first);
                script.run(cluster);
                cluster.finish();
            } catch (AssertionError | StatusRuntimeException failed) {
                cluster.print("failed: " + failed.getMessage());
                throw new AssertionError(
                        failed.getMessage() + "\nThe members' logs and data are in "
                                + folder + ". Their logs end with:\n" + cluster.members.stream()
                                        .map(MemberProcess::lastLogged)
                                        .collect(Collectors.joining("\n")),
                        failed);
            } finally {
                cluster.load.close();
            }
        }
    }

    List<MemberProcess> members() {
        return members;
    }

    Ledger ledger() {
        return ledger;
    }

    Logins logins() {
        return logins;
    }

    /** The program of a member that runs. */
    Release release(MemberProcess member) {
        return requireNonNull(running.get(member));
    }

    boolean isUpgraded(MemberProcess member) {
        return release(member).equals(Release.THIS_BUILD);
    }

    /** Stops {@code member} with SIGTERM. */
    void stop(MemberProcess member) throws InterruptedException {
        expectEnd("stop", member);
        assertThat(member.stop()).as("the exit code of %s", name(member)).isZero();
    }

    /** Stops {@code member} with SIGKILL. */
    void kill(MemberProcess member) throws InterruptedException {
        expectEnd("kill", member);
        member.kill();
    }

    /** Ends all running members. The first one gets SIGKILL, so that the next program must apply its log. */
    void stopAll() throws InterruptedException {
        for (MemberProcess member : runningMembers()) {
            if (member.equals(members.getFirst())) {
                kill(member);
            } else {
                stop(member);
            }
        }
    }

    private List<MemberProcess> runningMembers() {
        return members.stream().filter(running::containsKey).toList();
    }

    private void expectEnd(String step, MemberProcess member) {
        assertNoneHasEnded();
        print(step + " " + name(member));
        running.remove(member);
    }

    /** Deletes the data directory of a stopped member. */
    void wipe(MemberProcess member) throws IOException {
        print("wipe " + name(member));
        Folders.delete(member.dataDir());
        wiped.put(member, member.logged().length());
    }

    /** Starts a stopped member, and waits until another member may stop. */
    void start(MemberProcess member, Release release) throws IOException {
        start(List.of(member), release);
    }

    /** Starts several stopped members at once, and waits until another member may stop. */
    void start(List<MemberProcess> stopped, Release release) throws IOException {
        for (MemberProcess member : stopped) {
            launch(member, release);
        }
        awaitReady();
    }

    /** Starts a stopped member, and does not wait. */
    void launch(MemberProcess member, Release release) throws IOException {
        print("start " + name(member) + " with " + release);
        if (release.equals(Release.THIS_BUILD)) {
            upgraded.putIfAbsent(member, member.logged().length());
        }
        member.launcher(release.launcher());
        member.start();
        running.put(member, release);
    }

    /** Waits until all running members are ready and vote, and the cluster takes writes. */
    void awaitReady() {
        for (MemberProcess member : running.keySet()) {
            await(name(member) + " to be ready", () -> isReady(member));
            // A member can be ready before its start has returned.
            member.awaitLogged(STARTED);
            member.channel().resetConnectBackoff();
            // The first two releases say that they are ready before they vote.
            Integer logLength = wiped.remove(member);
            if (logLength != null) {
                await(name(member) + " to vote again",
                        () -> member.logged().indexOf(VOTES_AGAIN, logLength) >= 0);
            }
        }
        awaitWrites();
    }

    static boolean isReady(MemberProcess member) {
        try {
            var call = (HttpURLConnection) URI
                    .create("http://" + member.clientEndpoint() + "/readyz").toURL()
                    .openConnection();
            call.setReadTimeout((int) WAIT_MAX.toMillis());
            try {
                return call.getResponseCode() == HttpURLConnection.HTTP_OK;
            } finally {
                call.disconnect();
            }
        } catch (IOException _) { // The member does not listen yet.
            return false;
        }
    }

    /** Waits until the running members have acknowledged some more writes. */
    void awaitWrites() {
        long target = load.acknowledgedCount() + WRITES_A_STEP;
        await("acknowledged writes", () -> load.acknowledgedCount() >= target);
    }

    /** Transfers the leadership to {@code target}, and waits until the cluster takes writes. */
    void lead(MemberProcess target) {
        print("transfer the leadership to " + name(target));
        var request = MoveLeaderRequest.newBuilder().setTargetID(target.id()).build();
        await(name(target) + " to lead", () -> {
            try {
                running.keySet().stream().filter(MemberProcess::leads).findFirst()
                        .ifPresent(leader -> leader.maintenance().moveLeader(request));
            } catch (StatusRuntimeException failed) { // An election may have come first.
                print("the transfer failed: " + failed.getMessage());
            }
            return target.leads();
        });
        awaitWrites();
    }

    /** Waits until the cluster has gone from the version of {@code from} to the version of {@code to}, if they differ. */
    void awaitVersion(Release from, Release to) {
        if (to.version() > from.version()) {
            Pattern line = Pattern.compile(VERSION_RAISED + ".*version\\W+" + to.version() + "\\b");
            await("the leader to raise the version to " + to.version(),
                    () -> members.stream().anyMatch(one -> line.matcher(one.logged()).find()));
            print("the version is " + to.version());
        }
    }

    /** Asserts that no member of this build has said that an upgrade cannot be undone. */
    void assertNoPointOfNoReturn() {
        upgraded.forEach((member, logLength) -> assertThat(member.logged().substring(logLength))
                .doesNotContain(VERSION_RAISED));
    }

    /** Asserts that the running members have the same history up to the latest acknowledged write. */
    void assertAgreement() {
        long revision = runningMembers().stream().mapToLong(this::revision).max().orElseThrow();
        var hashes = new ArrayList<String>();
        for (MemberProcess member : runningMembers()) {
            assertThat(revision(member)).as("the revision of %s", name(member))
                    .isGreaterThanOrEqualTo(revision);
            HashKVResponse hash = Calls.answered(member, kv -> Calls.maintenance(kv)
                    .hashKV(HashKVRequest.newBuilder().setRevision(revision).build()));
            hashes.add(hash.getHash() + " from revision " + hash.getCompactRevision());
        }
        assertThat(hashes).as("the members' hashes at revision %s", revision)
                .containsOnly(hashes.getFirst());
    }

    private long revision(MemberProcess member) {
        try {
            return Calls.revision(member);
        } finally {
            assertNoneHasEnded(); // A member that has ended is the better explanation of a failed call.
        }
    }

    private void finish() throws InterruptedException {
        load.close();
        assertAgreement();
        members.forEach(ledger::assertKeptBy);
        members.forEach(MixedCluster::assertRestartedOnlyForSnapshots);
        if (members.stream().allMatch(this::isUpgraded)) {
            for (MemberProcess member : members) {
                stop(member);
                assertThat(storedVersion(member)).as("the version in the state of %s", name(member))
                        .isEqualTo(Release.THIS_BUILD.version());
            }
        }
        print("passed: " + ledger);
    }

    /* A member with an empty state starts again in its process if the log does not tell it how to apply an entry (ADR 13). */
    private static void assertRestartedOnlyForSnapshots(MemberProcess member) {
        assertThat(lineCount(member, STARTS_AGAIN)).as("restarts of %s by itself", name(member))
                .isLessThanOrEqualTo(lineCount(member, NEEDS_SNAPSHOT));
    }

    /** How often {@code member} has completed a repair. */
    static long repairCount(MemberProcess member) {
        return lineCount(member, VOTES_AGAIN);
    }

    private static long lineCount(MemberProcess member, String text) {
        return member.logged().lines().filter(line -> line.contains(text)).count();
    }

    private static int storedVersion(MemberProcess stopped) {
        try (MvccStore store = MvccStore.open(
                RocksBackend.open(stopped.dataDir().resolve("member/db"), RocksLimits.DEFAULT));
                ReadView view = store.view()) {
            return Applier.version(view);
        }
    }

    /** Waits for {@code condition}, and fails if a member ends. */
    void await(String what, BooleanSupplier condition) {
        Cluster.await(what, (int) WAIT_MAX.toSeconds(), () -> {
            assertNoneHasEnded();
            boolean holds = condition.getAsBoolean();
            if (!holds) {
                LockSupport.parkNanos(POLL.toNanos());
            }
            return holds;
        });
    }

    private void assertNoneHasEnded() {
        assertThat(running.keySet().stream().filter(member -> !member.isAlive())
                .map(member -> name(member) + " with " + release(member)))
                .as("members that have ended by themselves").isEmpty();
    }

    /** Prints a step with its time. */
    void print(String step) {
        System.out.printf("%6d ms  %s%n",
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos), step);
    }

    static String name(MemberProcess member) {
        return member.dataDir().getFileName().toString();
    }
}
