// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import io.jangada.network.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the procedures of docs/server/kubernetes.md under writes. Each test chains some of them on one release. */
@Tag("thorough")
@Tag("packages")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@EnabledIfEnvironmentVariable(named = Nodes.IMAGE_VARIABLE, matches = ".+", disabledReason = Nodes.MISSING)
class ChartProceduresIT {
    private final Path folder;

    ChartProceduresIT(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) {
        this.folder = folder;
    }

    @Test
    void dailyChangesKeepTheQuorum() throws Exception {
        try (var release = release("daily")) {
            var changes = new DailyChanges(release);
            changes.installWithJmx();
            changes.addMembersWithALateJob();
            changes.removeMembersAfterALoss();
            changes.growVolumes();
            changes.replaceAVolume();
            changes.restartAllPods();
        }
    }

    @Test
    void failedChangesCanBeUndone() throws Exception {
        try (var release = release("undone")) {
            var changes = new FailedChanges(release);
            changes.rollBackARefusedUpgrade();
            changes.rollBackABadFlag();
            changes.undoAHalfFinishedRemoval();
            changes.rollBackToOneMember();
        }
    }

    @Test
    void nodeOutagesKeepTheQuorum() throws Exception {
        try (var release = release("outages"); var outages = new NodeOutages(release)) {
            outages.installOnBothNodes();
            outages.drain();
            outages.changeDuringAPartition();
            outages.continueWithoutANode();
        }
    }

    @Test
    void reinstallsKeepTheCluster() throws Exception {
        try (var release = release("reinstalls")) {
            var reinstalls = new Reinstalls(release);
            reinstalls.withMoreMembers();
            reinstalls.withoutVolume0();
            reinstalls.withOneMemberWithoutVolume0();
            reinstalls.withTooFewMembers();
        }
    }

    @Test
    void aPodStaysOneMember() throws Exception {
        try (var release = release("urls")) {
            var urls = new PeerUrls(release);
            urls.reinstallWithAnotherPort();
            urls.reinstallWithPeerTls(new TestAuthority(folder, "authority"));
            urls.restartWithLabels();
            urls.replaceAVolume();
            urls.removeASecondMember();
        }
    }

    @Test
    void syncsInTheOrderOfArgoCdKeepTheCluster() throws Exception {
        try (var release = release("synced")) {
            var sync = new Sync(release);
            sync.run(new Wanted(1, "a"));
            release.verify("Argo CD's order: install", 1, "a");
            sync.run(new Wanted(3, "b"));
            release.verify("Argo CD's order: add members and upgrade", 3, "b");
            new Reinstalls(release).syncWithoutVolume0();
            sync.run(new Wanted(1, "a"));
            release.verify("Argo CD's order: revert to one member and the old image", 1, "a");
        }
    }

    @Test
    void theLastVolumeContinuesTheCluster() throws Exception {
        try (var release = release("disaster")) {
            var reinstalls = new Reinstalls(release);
            reinstalls.afterATooLargeInstall();
            reinstalls.fromTheLastVolume();
            reinstalls.afterAnUninstallByMistake();
            reinstalls.loseAllVolumes();
        }
    }

    @Test
    void theLastReleaseIsUpgradedAndRolledBack() throws Exception {
        try (var release = release("released")) {
            var earlier = new EarlierRelease(EarlierRelease.lastName(), release);
            earlier.install();
            earlier.upgradeAndRollBack();
        }
    }

    /** That chart differs from today's in its checks, its accounts and its StatefulSet. */
    @Test
    void anOlderChartIsUpgradedOnlyByReinstalling() throws Exception {
        try (var release = release("older")) {
            var earlier = new EarlierRelease("0.5.0", release);
            earlier.install();
            earlier.upgradeByReinstalling();
        }
    }

    @Test
    void aSplitBrainIsReportedAndRepaired() throws Exception {
        try (var release = release("split")) {
            var earlier = new EarlierRelease("0.5.0", release);
            earlier.install();
            earlier.repairASplitBrain();
        }
    }

    @Test
    void backupsOnAClaimAreRestoredWithTlsAndUsers() throws Exception {
        var authority = new TestAuthority(folder, "authority");
        try (var release = new Release("backups", folder,
                Client.secure(authority, "jangada.backups.svc.cluster.local"))) {
            var backups = new Backups(release);
            backups.installWithTlsAndUsers(authority);
            long revision = release.cluster().checkedRevision();
            backups.scheduleSnapshots();
            backups.restoreTheNewestSnapshot(revision);
            backups.restoreAnEarlierChain(revision);
        }
    }

    @Test
    void aBackupInS3IsRestored() throws Exception {
        try (var release = release("s3")) {
            new Backups(release).backUpAndRestoreWithS3();
        }
    }

    @Test
    void theManifestsAreInstalledAndUpgradedWithoutHelm() throws Exception {
        try (var release = release("default")) {
            applyManifests(release, "a");
            release.verify("install without Helm", 3, "a");
            release.cluster().requireReady(2);
            applyManifests(release, "b");
            release.verify("upgrade without Helm", 3, "b");
        }
    }

    private void applyManifests(Release release, String tag) throws IOException {
        Files.writeString(folder.resolve("jangada.yaml"),
                Files.readString(Path.of("kubernetes/jangada.yaml"))
                        .replaceAll("image: .*", "image: " + Nodes.image() + ":" + tag));
        release.terminal().run(Page.block("kubectl apply"));
        release.awaitRollout();
    }

    private Release release(String namespace) throws IOException {
        return new Release(namespace, folder, Client.plain());
    }
}
