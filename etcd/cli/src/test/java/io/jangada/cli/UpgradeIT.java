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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Upgrades from the real programs of earlier releases, in the situations in which members could come to differ or run out of memory.
 * {@link MixedCluster#run} ends each test with the checks of hashes and acknowledged writes.
 */
@Tag("thorough")
class UpgradeIT {
    private static final String EARLIER = "io.jangada.cli.Release#earlier";
    private static final List<Heap> THREE = List.of(DEFAULT, DEFAULT, DEFAULT);
    private static final List<String> FLAGS = List.of(LargeRequests.ADMIT_COMPARES);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    @SuppressWarnings("NullAway.Init") // Set by JUnit.
    private Path folder;

    /* The member crashes before it has stored any state. So it applies the whole log again, and its state cannot tell it the version. */
    @ParameterizedTest
    @MethodSource(EARLIER)
    void aMemberThatCrashedAppliesLikeItsPeers(Release earlier) throws Exception {
        MixedCluster.run(folder, earlier, THREE, FLAGS, cluster -> {
            var requests = new LargeRequests(cluster);
            MemberProcess crashed = cluster.members().getFirst();
            sendWhatVersionsApplyDifferently(cluster, requests, crashed);
            cluster.kill(crashed);
            cluster.start(crashed, THIS_BUILD);
            sendWhatVersionsApplyDifferently(cluster, requests, crashed);

            for (MemberProcess member : cluster.members().subList(1, 3)) {
                upgrade(cluster, member, THIS_BUILD);
            }
            cluster.awaitVersion(earlier, THIS_BUILD);
            sendWhatVersionsApplyDifferently(cluster, requests, crashed);
        });
    }

    @ParameterizedTest
    @MethodSource(EARLIER)
    void aMemberWithAnEmptyDiskAppliesLikeItsPeers(Release earlier) throws Exception {
        MixedCluster.run(folder, earlier, THREE, FLAGS, cluster -> {
            var requests = new LargeRequests(cluster);
            MemberProcess wiped = cluster.members().getFirst();
            sendWhatVersionsApplyDifferently(cluster, requests, wiped);
            replaceDisk(cluster, wiped);
            sendWhatVersionsApplyDifferently(cluster, requests, wiped);
        });
    }

    @ParameterizedTest
    @MethodSource(EARLIER)
    void aMemberWithAnEmptyDiskRevokesALargeLeaseLikeItsPeers(Release earlier) throws Exception {
        MixedCluster.run(folder, earlier, THREE, List.of(), cluster -> {
            MemberProcess wiped = cluster.members().getFirst();
            replaceDisk(cluster, wiped);
            MemberProcess old = cluster.members().getLast();
            assertThat(BulkKeys.put(cluster, old, BulkKeys.Shape.MANY_KEYS).revoke(old)).isTrue();
        });
    }

    @ParameterizedTest
    @MethodSource(EARLIER)
    void aSingleMemberReplaysItsLogAsTheEarlierReleaseAppliedIt(Release earlier) throws Exception {
        MixedCluster.run(folder, earlier, List.of(DEFAULT), FLAGS, cluster -> {
            var requests = new LargeRequests(cluster);
            MemberProcess single = cluster.members().getFirst();
            assertThat(requests.repeatedCompares(single)).isEqualTo(earlier.version() == 1);
            if (earlier.version() > 1) {
                assertThat(requests.deepTransaction(single)).isTrue();
            }

            cluster.kill(single);
            cluster.start(single, THIS_BUILD);
            cluster.ledger().assertKeptBy(single);
            cluster.awaitVersion(earlier, THIS_BUILD);
        });
    }

    /* The log has entries of each version, and the last release to write it is not the release that began it. */
    @Test
    void aMemberWithAnEmptyDiskFollowsALogThatAllReleasesHaveWritten() throws Exception {
        List<Release> releases = Release.earlier();
        MixedCluster.run(folder, releases.getFirst(), THREE, FLAGS, cluster -> {
            var requests = new LargeRequests(cluster);
            MemberProcess wiped = cluster.members().getFirst();
            sendWhatVersionsApplyDifferently(cluster, requests, wiped);
            for (int i = 1; i < releases.size(); i++) {
                for (MemberProcess member : cluster.members()) {
                    upgrade(cluster, member, releases.get(i));
                }
                cluster.awaitVersion(releases.get(i - 1), releases.get(i));
                sendWhatVersionsApplyDifferently(cluster, requests, wiped);
            }

            replaceDisk(cluster, wiped);
            sendWhatVersionsApplyDifferently(cluster, requests, wiped);
        });
    }

    @ParameterizedTest
    @MethodSource(EARLIER)
    void anUpgradedMemberAdmitsNothingThatEndsTheOthers(Release earlier) throws Exception {
        MixedCluster.run(folder, earlier, List.of(SMALL, SMALL, SMALL), List.of(), cluster -> {
            MemberProcess upgraded = cluster.members().getFirst();
            upgrade(cluster, upgraded, THIS_BUILD);
            BulkKeys keys = BulkKeys.put(cluster, upgraded, BulkKeys.Shape.LARGE_VALUES);

            keys.compare(upgraded);
            cluster.assertAgreement();
            keys.delete(upgraded);
        });
    }

    /* The values compress so well that the earlier release takes more than its quota. An alarm would stop the writes of the load. */
    @Test
    void aDatabaseAboveItsQuotaGetsAWarningAndNoAlarm() throws Exception {
        Release earlier = Release.earlier().getLast();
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
            assertThat(single.logged()).contains("the quota is too small");
            upgrade(cluster, single, THIS_BUILD);
            Calls.answered(single, kv -> kv.put(megabyte));
            StatusResponse status = single.maintenance().status(StatusRequest.getDefaultInstance());
            assertThat(status.getDbSizeInUse()).isGreaterThan(57 << 20);
            assertThat(status.getErrorsList()).isEmpty();
        });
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

    private static void sendWhatVersionsApplyDifferently(MixedCluster cluster,
            LargeRequests requests, MemberProcess receiver) {
        requests.repeatedCompares(receiver);
        if (cluster.release(receiver).version() > 1) {
            requests.deepTransaction(receiver);
        }
        cluster.assertAgreement();
    }
}
