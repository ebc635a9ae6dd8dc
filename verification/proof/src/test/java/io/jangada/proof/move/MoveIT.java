// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.move;

import static io.jangada.proof.move.Site.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.grpc.StatusException;
import io.jangada.api.auth.UserAddOptions;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AlarmRequest.AlarmAction;
import io.jangada.api.etcd.AlarmType;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleDeleteRequest;
import io.jangada.api.etcd.AuthRoleListRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserChangePasswordRequest;
import io.jangada.api.etcd.AuthUserGetRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.TcpProxy;
import io.jangada.server.internal.apply.Fences;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Moves between single members: what arrives, and what each command does when something is wrong. Each test takes one pair of clusters
 * through several steps, because the start of a process costs more than most steps.
 */
@Tag("thorough")
@Tag("moves")
class MoveIT {
    /** For a switch. Most leases here last an hour. */
    private static final String[] PATIENT = {"--max-pause=1m", "--wait=3m", "--skip-lease-wait"};
    /** For a command that tries only once. */
    private static final String PATIENT_DIAL = "--dial-timeout=1m";
    /** A member gives up on a request after 5 s and two election timeouts. A large one can take longer than the usual 7 s. */
    private static final String PATIENT_MEMBER = "--election-timeout=15000";
    private static final long HOUR = 3_600;
    /** Jangada ends a lease in one revision if it has at most this many keys. */
    private static final int LEASED_KEYS_MAX = 100_000;
    /** More keys than a revision may have operations. */
    private static final int MANY_KEYS = Sites.IS_FULL ? LEASED_KEYS_MAX : 10_000;
    /** The keys of a large deletion have at least this size together, which no request holds. */
    private static final int DELETED_BYTES_MIN = 2 << 20;

    @AutoClose
    private final Sites sites;

    MoveIT(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws IOException {
        sites = new Sites(folder);
    }

    @Tag("gate")
    @Test
    void keysLeasesAndRevisionsMoveFromEtcd() throws IOException {
        Site etcd = sites.etcd(1, PATIENT_MEMBER);
        Site jangada = sites.jangada(1, PATIENT_MEMBER);
        etcd.grant(1, HOUR);
        etcd.put("from the snapshot", 1);
        LoggedProcess follow = sites.migrate("follow", etcd, jangada).says("following");
        etcd.putInOneRevision(3);
        assertThat(etcd.delete("from the snapshot", "").getDeleted()).isOne();
        long lastRevision = etcd.put("from the watch", 1);
        jangada.awaitEqual(etcd, follow);

        sites.migrate("switch", etcd, jangada, PATIENT).exits(0);

        follow.exits(0);
        refuses(etcd, "corrupt cluster");
        assertThat(jangada.put("after the switch", 1)).isEqualTo(lastRevision + 1);
    }

    /** A second lease, which nobody renews, shows that a whole TTL has passed under the new leader. */
    @Test
    void lockOutlastsAFrozenLeaderOfTheTarget() throws Exception {
        long ttlSeconds = 15;
        Site etcd = sites.etcd(1, PATIENT_MEMBER);
        Site jangada = sites.jangada(3);
        LoggedProcess follow = sites.migrate("follow", etcd, jangada).says("the hashes are equal");
        etcd.grant(1, ttlSeconds);
        BooleanSupplier renews = () -> assertDoesNotThrow(() -> etcd.renew(1, 1)).getFirst() > 0;
        LoggedProcess change = sites.migrate("switch", etcd, jangada, "--max-pause=1m",
                "--wait=3m");
        Site.await(change::output,
                () -> renews.getAsBoolean() && change.output().contains("repoint now"));
        follow.exits(0);
        int leader = jangada.leader();
        var survivor = LeaseGrpc.newBlockingStub(jangada.asApp().get((leader + 1) % 3));

        jangada.members().get(leader).signal("STOP");

        var unrenewed = new AtomicLong();
        Site.await(change::output, () -> {
            if (renews.getAsBoolean() && unrenewed.get() == 0) {
                unrenewed.set(survivor.withDeadlineAfter(Duration.ofSeconds(2)).leaseGrant(
                        LeaseGrantRequest.newBuilder().setTTL(ttlSeconds + 3).build()).getID());
            }
            return secondsLeft(survivor, unrenewed.get()) < 0;
        });
        assertThat(secondsLeft(survivor, 1)).as(change::output).isPositive();
    }

    private static long secondsLeft(LeaseGrpc.LeaseBlockingStub member, long lease) {
        return member.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build())
                .getTTL();
    }

    @Test
    void everyKindOfRevisionArrivesAsOneRevisionInBothDirections() throws IOException {
        Site etcd = sites.etcd(1, PATIENT_MEMBER, sites.signedTokens()).withUsers();
        Site jangada = sites.jangada(1, PATIENT_MEMBER, sites.signedTokens());
        LoggedProcess follow = sites.migrate("follow", etcd, jangada).says("following");
        writeEveryKind(etcd, jangada, follow, 10, LEASED_KEYS_MAX);
        refuses(jangada, "this cluster is a standby");
        assertThatThrownBy(() -> jangada.renew(13, 13))
                .hasMessageContaining("this cluster is a standby");

        assertThat(sites.migrate("switch", etcd, jangada, PATIENT).exits(0))
                .contains("Point the clients", "stop the source");
        assertThat(follow.exits(0)).doesNotContain("filling");
        refuses(etcd, "corrupt cluster");
        jangada.put("before the way back", 13);

        follow = sites.migrate("follow", jangada, etcd).says("following");
        writeEveryKind(jangada, etcd, follow, 20, MANY_KEYS);
        refuses(etcd, "permission denied");
        sites.migrate("switch", jangada, etcd, PATIENT).exits(0);
        follow.exits(0);
        refuses(jangada, "this cluster is a standby");
        assertThat(etcd.put("back", 13)).isEqualTo(jangada.revision() + 1);
    }

    private static void writeEveryKind(Site source, Site target, LoggedProcess follow, long lease,
            int leasedCount) {
        LongStream.range(lease, lease + 4).forEach(id -> source.grant(id, HOUR + id));
        source.putAll(MANY_KEYS, i -> putOfMany("prefix/" + i, MANY_KEYS));
        assertThat(source.delete("prefix/", "prefix0").getDeleted()).isEqualTo(MANY_KEYS);
        // 5,000 other keys lie between those of the lease, so no few ranges can stand for it.
        source.putAll(leasedCount + 5_000, i -> i % (leasedCount / 5_000 + 1) == 0
                ? PutRequest.newBuilder().setKey(bytes("leased/" + i))
                : putOfMany("leased/" + i, leasedCount).setLease(lease));
        long before = source.revision();
        source.revoke(lease);
        assertThat(source.revision()).isEqualTo(before + 1);
        TxnRequest.Builder mixed = TxnRequest.newBuilder();
        mixed.addSuccessBuilder().getRequestPutBuilder().setKey(bytes("leased/4!"))
                .setLease(lease + 1);
        for (List<String> range : List.of(List.of("7", "8"), List.of("1", "4"), List.of("40", "5"),
                List.of("6", "9"))) {
            mixed.addSuccessBuilder().getRequestDeleteRangeBuilder()
                    .setKey(bytes("leased/" + range.getFirst()))
                    .setRangeEnd(bytes("leased/" + range.getLast()));
        }
        assertThat(source.kv().txn(mixed.build()).getResponsesList().stream()
                .mapToLong(one -> one.getResponseDeleteRange().getDeleted()).sum())
                .as("more deletions than the follower replays one by one").isGreaterThan(1_000);
        assertThat(source.delete("leased/5", "leased/6").getDeleted())
                .as("more events than a transaction has operations").isBetween(129L, 1_000L);
        source.putInOneRevision(4_000);
        source.put("short-lived", lease + 2);
        source.revoke(lease + 2);
        target.awaitEqual(source, follow);
        source.compact(source.revision() - 1);
        target.awaitEqual(source, follow);
    }

    /* Spaces at the end keep the order of the keys. */
    private static PutRequest.Builder putOfMany(String key, int count) {
        return PutRequest.newBuilder().setKey(
                bytes(key + " ".repeat(Math.max(0, DELETED_BYTES_MIN / count - key.length()))));
    }

    @Test
    void snapshotsFillEachGapAndChangesOfUsersArrive() throws Exception {
        Site etcd = sites.etcd(1, PATIENT_MEMBER);
        Site jangada = sites.jangada(1, PATIENT_MEMBER, "--max-request-bytes=20000");
        etcd.grant(1, HOUR);

        LoggedProcess follow = fillsTheGapsOfCompactions(etcd, jangada);
        fillsTheGapOfALargeRevision(etcd, jangada, follow);
        goesOnWithAnInterruptedFill(etcd, jangada, follow);
        copiesUsersToJangada(etcd, jangada, follow);
        fillsTheGapOfTooManyOperations(etcd, jangada, follow);
        follow.close();
        switchWaitsForTheFillOfTooManyRevisions(etcd, jangada);
        copiesUsersToEtcdOrEnds(jangada, etcd);
    }

    /* Returns the last follower, which still runs. */
    private LoggedProcess fillsTheGapsOfCompactions(Site etcd, Site jangada) throws IOException {
        long seed = Long.getLong("jangada.seed", 1);
        System.out.println("seed " + seed);
        var random = new SplittableRandom(seed);
        writeAndCompact(etcd, random, 20);
        LoggedProcess follow = sites.migrate("follow", etcd, jangada).says("the target is empty");
        jangada.awaitEqual(etcd, follow.says("the hashes are equal"));
        for (int keptCount : List.of(0, 20)) {
            follow.close();
            writeAndCompact(etcd, random, keptCount);
            follow.restart();
            jangada.awaitEqual(etcd,
                    follow.says("the source has compacted revision").says("the hashes are equal"));
        }
        return follow.says("following");
    }

    private static void writeAndCompact(Site site, SplittableRandom random, int keptCount) {
        for (int i = 0; i < 30; i++) {
            int first = random.nextInt(3_000);
            site.putAll(100, n -> PutRequest.newBuilder().setKey(bytes("k" + (first + n)))
                    .setLease(random.nextInt(2)));
            site.delete("k" + (first + 50) / 10, "k" + (first + 50) / 10 + "~");
            site.delete("k" + random.nextInt(3_000), "");
        }
        site.put("last", 0);
        assertThat(site.delete("last", "").getDeleted()).isOne();
        site.compact(site.revision() - keptCount);
    }

    private static void fillsTheGapOfALargeRevision(Site etcd, Site jangada, LoggedProcess follow)
            throws StatusException, InterruptedException {
        var watch = WatchGrpc.newBlockingV2Stub(jangada.asRoot()).watch();
        watch.write(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("large1"))).build());
        assertThat(watch.read().getCreated()).isTrue();
        etcd.putAll(100, i -> PutRequest.newBuilder().setKey(bytes("large" + i))
                .setValue(bytes("x".repeat(1_000))));
        etcd.revoke(1);
        jangada.awaitEqual(etcd, follow.says("is too large for one request"));
        assertThatThrownBy(watch::read).hasMessageContaining("a snapshot is filling this standby");
    }

    private void goesOnWithAnInterruptedFill(Site etcd, Site jangada, LoggedProcess follow)
            throws IOException {
        etcd.putAll(1, _ -> PutRequest.newBuilder().setKey(bytes("huge"))
                .setValue(bytes("x".repeat(100_000))));
        assertThat(follow.exits(1)).contains("raise --max-request-bytes");
        assertThatThrownBy(jangada::revision)
                .hasMessageContaining("a snapshot is filling this standby");
        assertThat(sites.migrate("switch", etcd, jangada, "--wait=1ms", PATIENT_DIAL).exits(1))
                .contains("still loading the source's snapshot");
        assertThat(sites.migrate("switch", etcd, jangada, "--without-source").exits(1))
                .contains("a snapshot is filling", "the source responds");
        assertThat(etcd.delete("large1", "large3").getDeleted()).isEqualTo(22);
        etcd.compact(etcd.put("during the interrupted fill", 0));
        jangada.members().getFirst().restart("--max-request-bytes=200000");
        follow.restart();
        jangada.awaitEqual(etcd, follow.says("the hashes are equal"));
    }

    private void copiesUsersToJangada(Site etcd, Site jangada, LoggedProcess follow)
            throws IOException {
        awaitLogIn(etcd.withUsers(), jangada, follow, "second");
        awaitLogIn(etcd, jangada, follow, "third");
        assertThat(sites.migrate("check", etcd, jangada, "--user=app:third", PATIENT_DIAL).exits(1))
                .contains("at the source", "needs the root role");
    }

    private static void fillsTheGapOfTooManyOperations(Site etcd, Site jangada,
            LoggedProcess follow) {
        etcd.putInOneRevision(4_001);
        jangada.awaitEqual(etcd,
                follow.says("revision " + etcd.revision() + " needs more than 4000 operations"));
    }

    private void switchWaitsForTheFillOfTooManyRevisions(Site etcd, Site jangada)
            throws IOException {
        long last = etcd.revision() + 20_001;
        etcd.addRevisions(20_001);
        LoggedProcess change = sites.migrate("switch", etcd, jangada, PATIENT)
                .says("the target is over 20000 revisions behind");
        LoggedProcess follow = sites.migrate("follow", etcd, jangada)
                .says("the target is 20001 revisions behind");
        assertThat(change.exits(0)).contains("switched at revision " + last + ";");
        follow.exits(0);
    }

    private void copiesUsersToEtcdOrEnds(Site jangada, Site etcd) throws IOException {
        LoggedProcess follow = sites.migrate("follow", jangada, etcd).says("following");
        jangada.auth().roleAdd(AuthRoleAddRequest.newBuilder().setName("new").build());
        jangada.auth().userAdd(AuthUserAddRequest.newBuilder().setName("tool")
                .setOptions(UserAddOptions.newBuilder().setNoPassword(true)).build());
        jangada.auth().roleDelete(AuthRoleDeleteRequest.newBuilder().setRole("app").build());
        jangada.auth().userGrantRole(
                AuthUserGrantRoleRequest.newBuilder().setUser("tool").setRole("new").build());
        Site.await(follow::output,
                () -> etcd.auth().userGet(AuthUserGetRequest.newBuilder().setName("tool").build())
                        .getRolesCount() == 1
                        && etcd.auth().roleList(AuthRoleListRequest.getDefaultInstance())
                                .getRolesList()
                                .equals(List.of(
                                        "jangada-follows:" + Long.toHexString(clusterId(jangada))
                                                + ":" + jangada.endpoints(),
                                        "new", "root")));
        if (etcd.maintenance().status(StatusRequest.getDefaultInstance()).getVersion()
                .startsWith("3.4.")) {
            changePassword(jangada, "fourth");
            assertThat(follow.exits(1))
                    .contains("cannot copy the new password of user \"app\"");
        } else {
            awaitLogIn(jangada, etcd, follow, "fourth");
        }
    }

    private static void awaitLogIn(Site source, Site target, LoggedProcess follow,
            String password) {
        changePassword(source, password);
        Site.await(follow::output,
                () -> !target.auth().authenticate(AuthenticateRequest.newBuilder().setName("app")
                        .setPassword(password).build()).getToken().isEmpty());
    }

    private static void changePassword(Site site, String password) {
        site.auth().userChangePassword(AuthUserChangePasswordRequest.newBuilder().setName("app")
                .setPassword(password).build());
    }

    @Test
    void anEtcdFollowsAfterItsLeasesHaveRunOutButNeverTakesOverIfItDiffers() throws IOException {
        Site jangada = sites.jangada(1, PATIENT_MEMBER);
        Site etcd = sites.etcd(1, "--election-timeout=2000");
        assertThat(sites.migrate("follow", jangada, etcd).exits(1)).contains("--dest-unguarded");

        followsAfterARestartIfLeasesHaveRunOut(jangada, etcd);
        reopensTheSourceAfterTooLongAPause(jangada, etcd);
        refusesAnotherLease(jangada, etcd);
        refusesAnotherHistory(jangada, etcd);
    }

    /* On a slow machine, the lease can end before the fence, or run out again after the restart. The test then repeats that step. */
    private void followsAfterARestartIfLeasesHaveRunOut(Site jangada, Site etcd)
            throws IOException {
        AlarmMember fence = Fences.of(clusterId(jangada), 1);
        do {
            fence(etcd, fence, AlarmAction.DEACTIVATE);
            etcd.grant(9, 5);
            fence(etcd, fence, AlarmAction.ACTIVATE);
        } while (etcd.leases().isEmpty());
        Site.await(() -> "the lease to run out", () -> hasRunOut(etcd, 9));

        try (LoggedProcess follow = sites.migrate("follow", jangada, etcd, "--dest-unguarded")
                .says("restart the target's leader")) {
            do {
                etcd.members().getFirst().restart();
                etcd.awaitMembers();
                Site.await(follow::output,
                        () -> follow.output().contains("following") || hasRunOut(etcd, 9));
            } while (!follow.output().contains("following") && isFenced(etcd));
            Site.await(follow.says("following")::output, () -> etcd.leases().isEmpty());
            renewsALeaseAgainAndAgain(jangada, etcd, follow);
        }
    }

    /* The follower renews a lease when it first sees it, and then after each quarter of its time. */
    private static void renewsALeaseAgainAndAgain(Site jangada, Site etcd, LoggedProcess follow) {
        jangada.grant(8, 40);
        Site.await(follow::output, () -> !etcd.leases().isEmpty());
        Site.await(follow::output, () -> secondsLeft(etcd, 8) <= 33);
        Site.await(() -> "a renewal at the target", () -> secondsLeft(etcd, 8) > 33);
        jangada.revoke(8);
        Site.await(follow::output, () -> etcd.leases().isEmpty());
    }

    private static boolean hasRunOut(Site site, long lease) {
        return secondsLeft(site, lease) < 0;
    }

    private static long secondsLeft(Site site, long lease) {
        return site.lease()
                .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build()).getTTL();
    }

    /* The target hears nothing while the source is closed, so the switch cannot end its comparison. */
    private void reopensTheSourceAfterTooLongAPause(Site jangada, Site etcd) throws IOException {
        try (var proxy = new TcpProxy(0, URI.create(etcd.endpoints()).getPort(), connection -> {
            var isHeld = new AtomicBoolean(); // A stream that has lost bytes stays silent.
            connection.forward(1 << 16, (_, _) -> {
                isHeld.set(isHeld.get() || isFenced(jangada));
                return !isHeld.get();
            }, TcpProxy.Filter.PASS);
        })) {
            String endpoint = "https://127.0.0.1:" + proxy.port();
            assertThat(sites
                    .migrate("switch", jangada.endpoints(), endpoint, "--max-pause=1s", "--wait=3m")
                    .exits(1)).contains(
                            "the source is open again: the write pause exceeded --max-pause of 1s");
        }
        assertThat(isFenced(jangada)).isFalse();
    }

    private void refusesAnotherLease(Site jangada, Site etcd) throws IOException {
        jangada.grant(1, HOUR);
        jangada.put("a", 1);
        etcd.grant(1, HOUR + 1);
        etcd.put("a", 1);
        assertThat(sites.migrate("switch", jangada, etcd, PATIENT).exits(1))
                .contains("the source is open again", "has a TTL of 3601 s at the target");
    }

    private void refusesAnotherHistory(Site jangada, Site etcd) throws IOException {
        jangada.put("b", 0);
        etcd.put("b", 1);
        assertThat(sites.migrate("follow", jangada, etcd, "--dest-unguarded").exits(1))
                .contains("at revision 3 the target's hash is");
        assertThat(sites.migrate("switch", jangada, etcd, PATIENT).exits(1))
                .contains("at revision 3 the target's hash is");
        etcd.maintenance().alarm(AlarmRequest.newBuilder().setAction(AlarmAction.ACTIVATE)
                .setAlarm(AlarmType.NOSPACE).setMemberID(7).build());
        assertThat(sites.migrate("check", etcd, jangada, "--sample=100ms", PATIENT_DIAL).exits(1))
                .contains("DIVERGED", "the source has NOSPACE on member 7");
    }

    @Test
    void twoJangadaClustersTakeTurnsAsTheStandby() throws IOException {
        Site first = sites.jangada(1, PATIENT_MEMBER).withUsers();
        Site second = sites.jangada(1, PATIENT_MEMBER);
        first.put("a", 0);
        LoggedProcess follow = sites.migrate("follow", first, second).says("the hashes are equal");

        fence(first, Fences.of(clusterId(second) + 1, 1), AlarmAction.ACTIVATE);
        assertThat(sites.migrate("switch", first, second, PATIENT).exits(1))
                .contains("state: TIED ELSEWHERE");
        fence(first, Fences.of(clusterId(second) + 1, 1), AlarmAction.DEACTIVATE);
        fence(first, Fences.of(clusterId(second), 1), AlarmAction.ACTIVATE); // As a switch leaves it that is killed.
        refuses(first, "corrupt cluster");
        sites.migrate("switch", first, second, "--abort").exits(0);
        first.put("b", 0);

        sites.migrate("switch", first, second, PATIENT).exits(0);
        follow.exits(0);
        assertThat(sites.migrate("switch", first, second, "--abort").exits(1))
                .contains("has committed");
        refuses(first, "this cluster is a standby");
        second.put("c", 0);
        follow = sites.migrate("follow", second, first);
        first.awaitEqual(second, follow);

        second.members().getFirst().close();
        sites.migrate("switch", second, first, "--without-source").exits(0);
        assertThat(follow.exits(0)).doesNotContain("filling");
        assertThat(first.put("d", 0)).isEqualTo(5);
    }

    private static long clusterId(Site site) {
        return site.maintenance().status(StatusRequest.getDefaultInstance()).getHeader()
                .getClusterId();
    }

    private static void fence(Site site, AlarmMember fence, AlarmAction action) {
        site.maintenance().alarm(AlarmRequest.newBuilder().setAction(action)
                .setAlarm(fence.getAlarm()).setMemberID(fence.getMemberID()).build());
    }

    private static boolean isFenced(Site site) {
        return site.maintenance()
                .alarm(AlarmRequest.newBuilder().setAction(AlarmAction.GET).build())
                .getAlarmsList().stream().anyMatch(Fences::isFence);
    }

    private static void refuses(Site site, String why) {
        assertThatThrownBy(() -> site.put("refused", 0)).hasMessageContaining(why);
    }
}
