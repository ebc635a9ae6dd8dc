// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static io.jangada.cli.MixedCluster.Heap.DEFAULT;
import static io.jangada.cli.MixedCluster.Heap.SMALL;
import static io.jangada.cli.Release.THIS_BUILD;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.cli.MixedCluster.Heap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Upgrades from the real programs of the releases that this build refuses as peers: with all members stopped, or through a later release.
 * The logs of versions 1 and 2 do not say how to apply an entry, and their members do not publish their memory (ADR 13). So members could
 * come to differ, or run out of memory. {@link MixedCluster#run} ends each test with the checks of hashes and acknowledged writes.
 */
@Tag("thorough")
@Tag("older-upgrades")
@Timeout(value = 1, unit = TimeUnit.HOURS) // A test may have to build all releases.
class OlderUpgradesIT {
    private static final List<Heap> THREE = List.of(DEFAULT, DEFAULT, DEFAULT);
    private static final List<String> FLAGS = List.of(LargeRequests.ADMIT_COMPARES);
    private static final String REFUSAL = "refusing a peer that runs a release older than";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    @SuppressWarnings("NullAway.Init") // Set by JUnit.
    private Path folder;

    static List<Release> firstTwo() throws IOException, InterruptedException {
        return List.of(Release.withVersion(1), Release.withVersion(2));
    }

    static List<Release> tooOld() throws IOException, InterruptedException {
        List<Release> all = Release.all();
        return all.subList(0, all.indexOf(Release.oldestPeer()));
    }

    /* The first member crashes before it has stored any state. So it applies the whole log again, and its state cannot tell it the
     * version. The last member comes late, and until then the cluster keeps its version. */
    @ParameterizedTest
    @MethodSource("tooOld")
    void aClusterUpgradesWithAllMembersStopped(Release earlier) throws Exception {
        MixedCluster.run(folder, earlier, THREE, FLAGS, cluster -> {
            var requests = new LargeRequests(cluster);
            List<MemberProcess> members = cluster.members();
            assertAppliesBy(earlier, cluster, requests);

            cluster.stopAll();
            cluster.start(members.subList(0, 2), THIS_BUILD);
            cluster.ledger().assertKeptBy(members.getFirst());
            assertAppliesBy(earlier, cluster, requests);
            cluster.assertNoPointOfNoReturn();

            cluster.start(members.getLast(), THIS_BUILD);
            cluster.awaitVersion(earlier, THIS_BUILD);
            assertAppliesBy(THIS_BUILD, cluster, requests);
            assertNoRepairs(cluster);
        });
    }

    @ParameterizedTest
    @MethodSource("firstTwo")
    void aMemberThatLosesItsDiskDuringTheStopAppliesLikeItsPeers(Release earlier) throws Exception {
        MixedCluster.run(folder, earlier, THREE, FLAGS, cluster -> {
            var requests = new LargeRequests(cluster);
            assertAppliesBy(earlier, cluster, requests);

            cluster.stopAll();
            cluster.wipe(cluster.members().getLast());
            cluster.start(cluster.members(), THIS_BUILD);

            cluster.awaitVersion(earlier, THIS_BUILD);
            assertAppliesBy(THIS_BUILD, cluster, requests);
        });
    }

    /* The operator begins a rolling upgrade by mistake, and then follows the member's first advice. */
    @Test
    void aMemberRefusesOlderPeersAndTheClusterUpgradesThroughALaterRelease() throws Exception {
        MixedCluster.run(folder, Release.named("0.6.0"), THREE, List.of(), cluster -> {
            upgradeTheFirstInVain(cluster);

            cluster.stop(cluster.members().getFirst());
            cluster.start(cluster.members().getFirst(), Release.oldestPeer());
            roll(cluster, cluster.members().subList(1, 3), Release.oldestPeer());
            roll(cluster, cluster.members(), THIS_BUILD);
            assertNoRepairs(cluster);
        });
    }

    /* The operator goes on, until the old member is the minority. It may know of a loss, so the others wait for it. */
    @Test
    void aMajorityWaitsUntilTheOldestReleaseIsUpgraded() throws Exception {
        Release earlier = Release.withVersion(1);
        MixedCluster.run(folder, earlier, THREE, List.of(), cluster -> {
            MemberProcess second = cluster.members().get(1);
            MemberProcess old = cluster.members().getLast();
            upgradeTheFirstInVain(cluster);
            cluster.stop(second);
            cluster.launch(second, THIS_BUILD);
            cluster.await("the second member's refusal", () -> second.logged().contains(REFUSAL));
            assertThat(MixedCluster.isReady(cluster.members().getFirst()))
                    .as("the first member is ready").isFalse();
            cluster.assertNoPointOfNoReturn();

            cluster.stop(old);
            cluster.start(old, THIS_BUILD);
            cluster.await("the second member", () -> MixedCluster.isReady(second));
            cluster.awaitVersion(earlier, THIS_BUILD);
            assertNoRepairs(cluster);
        });
    }

    private static void upgradeTheFirstInVain(MixedCluster cluster)
            throws IOException, InterruptedException {
        MemberProcess first = cluster.members().getFirst();
        cluster.stop(first);
        cluster.launch(first, THIS_BUILD);
        cluster.await("the refusal", () -> first.logged().contains(REFUSAL));
        assertThat(first.logged().lines().filter(line -> line.contains(REFUSAL)))
                .allSatisfy(line -> assertThat(line).contains("0.7.0", "stop all"));
        cluster.awaitWrites();
        assertThat(MixedCluster.isReady(first)).as("the upgraded member is ready").isFalse();
    }

    /** Version 4 has changed the rules for permissions. */
    @Test
    void usersAndTheirWritesOutlastAnUpgradeFromVersionThree() throws Exception {
        Release earlier = Release.withVersion(3);
        MixedCluster.run(folder, earlier, THREE, List.of("--bcrypt-cost=4"), cluster -> {
            TwoUsers.add(cluster, cluster.members().getFirst());
            TwoUsers.assertUnknownTypeIsAppliedAlike(cluster);

            cluster.stopAll();
            cluster.start(cluster.members(), THIS_BUILD);

            cluster.awaitVersion(earlier, THIS_BUILD);
            TwoUsers.assertUnknownTypeIsAppliedAlike(cluster);
            cluster.members().forEach(member -> TwoUsers.assertRightsHold(cluster, member));
        });
    }

    @ParameterizedTest
    @MethodSource("firstTwo")
    void aSingleMemberReplaysItsLogAsTheEarlierReleaseAppliedIt(Release earlier) throws Exception {
        MixedCluster.run(folder, earlier, List.of(DEFAULT), FLAGS, cluster -> {
            var requests = new LargeRequests(cluster);
            MemberProcess single = cluster.members().getFirst();
            assertAppliesBy(earlier, cluster, requests);

            cluster.kill(single);
            cluster.start(single, THIS_BUILD);
            cluster.ledger().assertKeptBy(single);
            cluster.awaitVersion(earlier, THIS_BUILD);
        });
    }

    @Test
    void aMemberOpensADirectoryThatAllReleasesHaveWritten() throws Exception {
        List<Release> releases = Release.all();
        MixedCluster.run(folder, releases.getFirst(), List.of(DEFAULT), FLAGS, cluster -> {
            var requests = new LargeRequests(cluster);
            MemberProcess single = cluster.members().getFirst();
            for (int i = 1; i < releases.size(); i++) {
                assertAppliesBy(releases.get(i - 1), cluster, requests);
                upgrade(cluster, single, releases.get(i));
                cluster.awaitVersion(releases.get(i - 1), releases.get(i));
            }

            cluster.kill(single);
            cluster.start(single, THIS_BUILD);
        });
    }

    /* These versions let an entry use more memory than a small heap has. Only the member that proposes the entry protects the cluster. */
    @ParameterizedTest
    @CsvSource({"1, LARGE_VALUES", "2, LONG_KEYS"})
    void smallMembersOutlastLargeRequestsWhileAMemberIsDown(int version, BulkKeys.Shape shape)
            throws Exception {
        Release earlier = Release.withVersion(version);
        MixedCluster.run(folder, earlier, List.of(SMALL, SMALL, SMALL), List.of(), cluster -> {
            MemberProcess receiver = cluster.members().getFirst();
            cluster.stopAll();
            cluster.start(cluster.members().subList(0, 2), THIS_BUILD);
            BulkKeys keys = BulkKeys.put(cluster, receiver, shape);

            keys.compare(receiver);
            keys.delete(receiver);
            keys.fill(receiver);
            keys.revoke(receiver);
            cluster.assertNoPointOfNoReturn();

            cluster.start(cluster.members().getLast(), THIS_BUILD);
            cluster.awaitVersion(earlier, THIS_BUILD);
        });
    }

    /* The values compress so well that the earlier release takes more than its quota. An alarm would stop the writes of the load. */
    @Test
    void aDatabaseAboveItsQuotaGetsAWarningAndNoAlarm() throws Exception {
        Release earlier = Release.withVersion(2);
        int quotaBytes = 48 << 20;
        List<String> flags = List.of("--quota-backend-bytes=" + quotaBytes);
        MixedCluster.run(folder, earlier, List.of(DEFAULT), flags, cluster -> {
            MemberProcess single = cluster.members().getFirst();
            var megabyte = Calls.put("zeros", Calls.zeros(1 << 20)).build();
            for (int i = 0; i < 56; i++) {
                Calls.answered(single, kv -> kv.put(megabyte));
            }

            upgrade(cluster, single, THIS_BUILD);
            cluster.await("the grace", () -> single.logged().contains("grace-bytes"));
            cluster.await("the warning", () -> single.logged().contains("the quota is too small"));
            upgrade(cluster, single, THIS_BUILD);
            Calls.answered(single, kv -> kv.put(megabyte));
            StatusResponse status = Calls.answered(single,
                    kv -> Calls.maintenance(kv).status(StatusRequest.getDefaultInstance()));
            assertThat(status.getDbSizeInUse()).isGreaterThan(57 << 20);
            assertThat(status.getErrorsList()).isEmpty();
        });
    }

    private static void roll(MixedCluster cluster, List<MemberProcess> members, Release release)
            throws IOException, InterruptedException {
        for (MemberProcess member : members) {
            upgrade(cluster, member, release);
        }
    }

    private static void upgrade(MixedCluster cluster, MemberProcess member, Release release)
            throws IOException, InterruptedException {
        cluster.stop(member);
        cluster.start(member, release);
    }

    /* A repair would hide that the member cannot use its directory. */
    private static void assertNoRepairs(MixedCluster cluster) {
        assertThat(cluster.members()).extracting(MixedCluster::repairCount).containsOnly(0L);
    }

    /** Asserts that the cluster uses the version of {@code release}. All running members must know that version. */
    private static void assertAppliesBy(Release release, MixedCluster cluster,
            LargeRequests requests) {
        cluster.assertAgreement(); // Each member has then applied the entry that raised the version.
        MemberProcess receiver = cluster.members().getFirst();
        assertThat(requests.repeatedCompares(receiver)).as("repeated compares are carried out")
                .isEqualTo(release.version() == 1);
        if (release.version() > 1) {
            assertThat(requests.deepTransaction(receiver)).as("a deep transaction is carried out")
                    .isTrue();
        }
        cluster.assertAgreement();
    }
}
