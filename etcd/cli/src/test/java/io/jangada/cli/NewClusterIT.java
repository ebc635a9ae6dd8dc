// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Restores and forces clusters with the data of the first releases, which know no origins. All clusters have one token. */
@Tag("thorough")
@Tag("older-upgrades")
class NewClusterIT {
    private static final int SECONDS = 120;
    private static final String WHY = "belong to different clusters";
    private static final String FORCE = "ETCD_FORCE_NEW_CLUSTER";

    @TempDir
    @SuppressWarnings("NullAway.Init") // Set by JUnit.
    private Path folder;

    /** The first two releases. All later ones know origins. */
    static List<Release> withoutOrigins() throws Exception {
        return List.of(Release.withVersion(1), Release.withVersion(2));
    }

    @ParameterizedTest
    @MethodSource("withoutOrigins")
    void clusterKeepsAnEarlierRestoreAndIsRefusedByNewClusters(Release earlier)
            throws Exception {
        Path file = snapshot(earlier);
        try (Cluster cluster = new Cluster(3, folder.resolve("three"))) {
            restoreAndUpgrade(cluster, earlier, file);
            forceTheFirst(cluster.members());
            restoreBesideTheThird(cluster.members(), file);
        }
    }

    /* The member crashes before it has stored any state. So only the format of its log tells by which version to apply it. */
    @ParameterizedTest
    @MethodSource("withoutOrigins")
    void forcedMemberReplaysItsLogAsTheEarlierReleaseAppliedIt(Release earlier) throws Exception {
        MixedCluster.run(folder, earlier, List.of(MixedCluster.Heap.DEFAULT),
                List.of(LargeRequests.ADMIT_COMPARES), cluster -> {
                    MemberProcess single = cluster.members().getFirst();
                    assertThat(new LargeRequests(cluster).repeatedCompares(single))
                            .as("only version 1 carries it out").isEqualTo(earlier.version() == 1);
                    cluster.kill(single);
                    single.environment(FORCE, "true");
                    cluster.start(single, Release.THIS_BUILD);
                    assertThat(single.logged()).contains("forced a new cluster");
                    cluster.ledger().assertKeptBy(single);
                    cluster.awaitVersion(earlier, Release.THIS_BUILD);
                });
    }

    private Path snapshot(Release earlier) throws Exception {
        Path file = folder.resolve("snapshot.db");
        try (Cluster one = new Cluster(1, folder.resolve("one"))) {
            MemberProcess member = one.members().getFirst();
            member.launcher(earlier.launcher());
            member.start();
            put(member, "a", "saved");
            succeeds(Program.here("snapshot", "save", "--command-timeout=60s", "--dial-timeout=60s",
                    "--endpoints", member.clientEndpoint(),
                    file.toString()));
        }
        return file;
    }

    private static void restoreAndUpgrade(Cluster cluster, Release earlier, Path file)
            throws Exception {
        List<MemberProcess> members = cluster.members();
        String all = members.stream().map(one -> MixedCluster.name(one) + "=" + one.peerUrl())
                .collect(Collectors.joining(","));
        for (MemberProcess member : members) {
            succeeds(Program.run(Map.of(), List.of(earlier.launcher().toString(), "snapshot",
                    "restore", file.toString(), "--name", MixedCluster.name(member), "--data-dir",
                    member.dataDir().toString(), "--initial-cluster", all,
                    "--initial-advertise-peer-urls", member.peerUrl())));
            member.launcher(earlier.launcher());
        }
        cluster.start().awaitReady();
        for (MemberProcess member : members) {
            member.awaitLogged(MixedCluster.STARTED);
            assertThat(member.stop()).isZero();
            member.launcher(Release.THIS_BUILD.launcher());
        }
        cluster.start();
        put(members.getFirst(), "a", "upgraded");
        assertThat(cluster.assertEqualData()).isEqualTo(Map.of("a", "upgraded"));
    }

    private static void forceTheFirst(List<MemberProcess> members) throws Exception {
        MemberProcess survivor = members.getFirst();
        MemberProcess removed = members.get(1);
        members.getLast().kill(); // It keeps the origin of the earlier restore for the next step.
        survivor.kill();
        survivor.environment(FORCE, "true");
        survivor.start();
        survivor.environment(FORCE, "false");
        assertThat(removed.awaitExit()).as(removed.lastLogged()).isZero();
        assertThat(removed.logged()).contains("removed from the cluster");
        put(survivor, "b", "forced");
        assertThat(Cluster.contents(survivor)).isEqualTo(Map.of("a", "upgraded", "b", "forced"));
        survivor.kill();
    }

    private static void restoreBesideTheThird(List<MemberProcess> members, Path file)
            throws Exception {
        List<MemberProcess> restored = members.subList(0, 2);
        MemberProcess old = members.getLast();
        old.start();
        for (MemberProcess member : restored) {
            Folders.delete(member.dataDir());
            succeeds(member.restore(file));
            member.start();
        }
        Cluster.await("both sides to say why", SECONDS, () -> refusals(old) == 4
                && restored.stream().allMatch(member -> refusals(member) == 2));
        put(restored.getFirst(), "b", "restored");
        put(restored.getLast(), "c", "later");

        assertThat(Cluster.contents(restored.getLast()))
                .isEqualTo(Map.of("a", "saved", "b", "restored", "c", "later"));
        assertThat(members).extracting(NewClusterIT::refusals).containsExactly(2L, 2L, 4L);
        assertThat(old.isAlive()).isTrue();
    }

    /* A member logs the reason once for each direction of a link. */
    private static long refusals(MemberProcess member) {
        return member.logged().lines()
                .filter(line -> line.contains(WHY) && line.contains("restored from the snapshot"))
                .count();
    }

    private static void put(MemberProcess member, String key, String value) {
        Cluster.await("a put", SECONDS, () -> member.status().isPresent() && Program
                .here("put", "--endpoints", member.clientEndpoint(), key, value).exitCode() == 0);
    }

    private static void succeeds(Program.Result result) {
        assertThat(result.exitCode()).as(result.output()).isZero();
    }
}
