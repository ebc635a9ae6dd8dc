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
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Upgrades from the real programs of versions 1 and 2. Their logs do not say how to apply an entry, and their members do not publish their
 * memory (ADR 13). So members could come to differ, or run out of memory. {@link MixedCluster#run} ends each test with the checks of hashes and
 * acknowledged writes.
 */
@Tag("thorough")
@Tag("older-upgrades")
@Timeout(value = 1, unit = TimeUnit.HOURS) // A test may have to build all releases.
class OlderUpgradesIT {
    private static final List<Heap> THREE = List.of(DEFAULT, DEFAULT, DEFAULT);
    private static final List<String> FLAGS = List.of(LargeRequests.ADMIT_COMPARES);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    @SuppressWarnings("NullAway.Init") // Set by JUnit.
    private Path folder;

    static List<Release> firstTwo() throws IOException, InterruptedException {
        return List.of(Release.withVersion(1), Release.withVersion(2));
    }

    /* The member crashes before it has stored any state. So it applies the whole log again, and its state cannot tell it the version. With
     * an empty disk, its log cannot tell it either. */
    @ParameterizedTest
    @MethodSource("firstTwo")
    void aMemberAppliesLikeItsPeersAfterACrashAndWithAnEmptyDisk(Release earlier) throws Exception {
        MixedCluster.run(folder, earlier, THREE, FLAGS, cluster -> {
            var requests = new LargeRequests(cluster);
            MemberProcess first = cluster.members().getFirst();
            assertAppliesBy(earlier, cluster, requests);
            cluster.kill(first);
            cluster.start(first, THIS_BUILD);
            sendWhatVersionsApplyDifferently(cluster, requests, first);

            replaceDisk(cluster, first);
            sendWhatVersionsApplyDifferently(cluster, requests, first);

            upgrade(cluster, cluster.members().subList(1, 3), THIS_BUILD);
            cluster.awaitVersion(earlier, THIS_BUILD);
            assertAppliesBy(THIS_BUILD, cluster, requests);
        });
    }

    /* The versions agree on all entries before the revocation. So the member gets no snapshot, which would tell it the version. */
    @ParameterizedTest
    @MethodSource("firstTwo")
    void aMemberWithAnEmptyDiskRevokesALargeLeaseLikeItsPeers(Release earlier) throws Exception {
        MixedCluster.run(folder, earlier, THREE, List.of(), cluster -> {
            MemberProcess wiped = cluster.members().getFirst();
            replaceDisk(cluster, wiped);
            MemberProcess old = cluster.members().getLast();
            assertThat(BulkKeys.put(cluster, old, BulkKeys.Shape.MANY_KEYS).revoke(old)).isTrue();
            cluster.assertNoPointOfNoReturn();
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

    /* The log has entries of each version, and the release that sends it is not the release that began it. */
    @Test
    void aMemberWithAnEmptyDiskFollowsALogThatAllReleasesHaveWritten() throws Exception {
        Release first = Release.withVersion(1);
        Release second = Release.withVersion(2);
        Release third = Release.withVersion(3);
        List<Release> later = Release.all().stream().filter(one -> one.version() > 3).toList();
        MixedCluster.run(folder, first, THREE, FLAGS, cluster -> {
            var requests = new LargeRequests(cluster);
            MemberProcess wiped = cluster.members().getFirst();
            assertAppliesBy(first, cluster, requests);
            upgrade(cluster, cluster.members(), second);
            cluster.awaitVersion(first, second);
            assertAppliesBy(second, cluster, requests);
            replaceDisk(cluster, wiped);
            sendWhatVersionsApplyDifferently(cluster, requests, wiped);

            upgrade(cluster, cluster.members().subList(1, 3), third);
            cluster.awaitVersion(second, third);
            assertAppliesBy(third, cluster, requests);
            replaceDisk(cluster, wiped);
            assertAppliesBy(third, cluster, requests);

            for (Release next : later) {
                upgrade(cluster, cluster.members().subList(1, 3), next);
                cluster.awaitVersion(third, next);
                assertAppliesBy(next, cluster, requests);
                replaceDisk(cluster, wiped);
                assertAppliesBy(next, cluster, requests);
            }
        });
    }

    @ParameterizedTest
    @MethodSource("firstTwo")
    void anUpgradedMemberAdmitsNothingThatEndsTheOthers(Release earlier) throws Exception {
        MixedCluster.run(folder, earlier, List.of(SMALL, SMALL, SMALL), List.of(), cluster -> {
            MemberProcess upgraded = cluster.members().getFirst();
            upgrade(cluster, upgraded, THIS_BUILD);
            BulkKeys keys = BulkKeys.put(cluster, upgraded, BulkKeys.Shape.LARGE_VALUES);

            keys.compare(upgraded);
            cluster.assertAgreement();
            keys.delete(upgraded);
            keys.fill(upgraded);
            assertThat(keys.revoke(upgraded)).as("the lease is revoked").isTrue();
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

    private static void upgrade(MixedCluster cluster, List<MemberProcess> members, Release release)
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

    private static void replaceDisk(MixedCluster cluster, MemberProcess member)
            throws IOException, InterruptedException {
        cluster.stop(member);
        cluster.wipe(member);
        cluster.start(member, THIS_BUILD);
    }

    /** Asserts that the cluster uses the version of {@code release}. All members must know that version. */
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

    /* While the members' versions differ, the receiver may also refuse a request for the sake of the others. The ledger checks either
     * outcome. */
    private static void sendWhatVersionsApplyDifferently(MixedCluster cluster,
            LargeRequests requests, MemberProcess receiver) {
        requests.repeatedCompares(receiver);
        requests.deepTransaction(receiver);
        cluster.assertAgreement();
    }
}
