// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The chart against the real API server, without pods. Needs {@code helm}, {@code kubectl} and {@code kube-apiserver}. */
@Tag("thorough")
@Tag("packages")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KubernetesIT {
    /** Its chart names no service account. */
    private static final String RELEASE_0_2 = "33288d1efd4a060134ee1a4f771954b81d1079c1";
    /** The last release whose chart does not record the restore values. */
    private static final String RELEASE_0_6 = "b4736f4c3f506a2424c6aeb337231511a3216477";
    private static final String UPGRADE = "helm upgrade --install jangada chart.tgz --no-hooks";
    private static final String NOTICE = "This upgrade has restored nothing";

    private ControlPlane plane;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        plane = new ControlPlane(folder);
        plane.startWithoutControllers();
    }

    @AfterAll
    void stop() {
        plane.close();
    }

    @Test
    void helmRefusesToChangeThePeerUrls(@TempDir Path folder) throws Exception {
        var namespace = withChart("immutable", folder);
        namespace.run("helm install jangada chart.tgz --no-hooks");

        for (String setting : List.of("tls.peerSecret=peers", "ports.peer=2390",
                "clusterDomain=other")) {
            assertThat(
                    namespace.run(1, "helm upgrade jangada chart.tgz --no-hooks --set " + setting))
                    .contains("cannot change");
        }
    }

    @Test
    void helmRefusesARestoreWithoutABackupOrOverOldVolumes(@TempDir Path folder) throws Exception {
        var namespace = withChart("restore", folder);
        String restore = "helm install jangada chart.tgz --dry-run=server --set restore.claimName=backups";

        assertThat(namespace.run(1, restore)).contains("no such claim");
        createClaim(namespace, "backups");
        namespace.run(restore);
        createClaim(namespace, "data-jangada-2");
        assertKeepsTheVolumes(namespace.run(1, restore), "data-jangada-2");
        assertKeepsTheVolumes(namespace.run(1, restore + ",restore.claimName=gone"),
                "data-jangada-2");
    }

    @Test
    void helmContinuesOnlyFromTheLastVolumeOfAStoppedPod(@TempDir Path folder) throws Exception {
        var namespace = withChart("survivor", folder);
        String install = "helm install jangada chart.tgz --dry-run=server --set restore.fromMember=2";

        assertThat(namespace.run(1, install)).contains("no claim data-jangada-2");
        createClaim(namespace, "data-jangada-2");
        namespace.run(install);
        namespace.run("kubectl label namespace survivor pod-security.kubernetes.io/enforce-");
        namespace.run("kubectl create serviceaccount default");
        namespace.run("kubectl run jangada-2 --image=none");
        assertThat(namespace.run(1, install)).contains("the pod jangada-2 still exists");
        createClaim(namespace, "data-jangada-0");
        assertKeepsTheVolumes(namespace.run(1, install), "data-jangada-0");
        assertKeepsTheVolumes(namespace.run(1, install + ",members=1"), "data-jangada-0");
    }

    private static void assertKeepsTheVolumes(String refusal, String claim) {
        assertThat(refusal).contains(claim, "install without the restore values")
                .doesNotContainIgnoringCase("delet");
    }

    @Test
    void anUpgradeAcceptsOnlyTheRestoreValuesOfTheInstallation(@TempDir Path folder)
            throws Exception {
        var namespace = withChart("recorded", folder);
        createClaim(namespace, "backups");
        Files.writeString(folder.resolve("left.yaml"),
                "restore: {claimName: backups, at: 12345678, flags: []}");
        assertThat(namespace.run(UPGRADE + " --set restore.claimName=backups,restore.at=12345678"))
                .doesNotContain(NOTICE);

        assertThat(namespace.run(UPGRADE + " --reuse-values")).contains(NOTICE);
        assertThat(namespace.run(UPGRADE + " --reset-values")).doesNotContain(NOTICE);
        assertThat(namespace.run(UPGRADE + " --values left.yaml")).contains(NOTICE);
        assertThat(namespace.run(UPGRADE + " --values left.yaml --set-string restore.at=12345678"))
                .contains(NOTICE);
        namespace.run(UPGRADE + " --values left.yaml --dry-run=client");
        for (String other : List.of("restore.claimName=backups", "restore.fromMember=0",
                "restore.claimName=backups,restore.at=latest")) {
            assertThat(namespace.run(1, UPGRADE + " --set " + other))
                    .contains("installed with {\"at\":\"12345678\",\"claimName\":\"backups\"}",
                            "upgrade without the restore values")
                    .doesNotContainIgnoringCase("delet");
        }
    }

    @Test
    void anUpgradeRefusesToRestoreOverARunningRelease(@TempDir Path folder) throws Exception {
        var namespace = withChart("running", folder);
        namespace.run(UPGRADE);

        assertThat(namespace.run(1, UPGRADE + " --set restore.claimName=backups"))
                .contains("installed with none");
    }

    @Test
    void anUpgradeRefusesToRepeatAFailedRestore(@TempDir Path folder) throws Exception {
        var namespace = withChart("failed", folder);
        createClaim(namespace, "backups");
        String restore = "helm upgrade --install jangada chart.tgz --timeout 1s --set restore.claimName=backups";
        assertThat(namespace.run(1, restore)).contains("failed pre-install");

        assertThat(namespace.run(1, restore)).contains("cannot repeat a failed restore")
                .doesNotContainIgnoringCase("delet");
    }

    @Test
    void aReleaseWithoutARecordKeepsItsRestoreValues(@TempDir Path folder) throws Exception {
        var namespace = withChart("unrecorded", folder);
        createClaim(namespace, "backups");
        archiveEarlierChart(RELEASE_0_6, folder);
        namespace.run("helm install jangada earlier.tgz --no-hooks"
                + " --set restore.claimName=backups,image.tag=0.1.0"); // A user's tag for a later image.

        assertThat(namespace.run(UPGRADE + " --reuse-values")).contains(NOTICE);
        assertThat(namespace.run(1, UPGRADE + " --reuse-values --set restore.file=other.db"))
                .contains("an upgrade cannot restore");
    }

    @ParameterizedTest
    @ValueSource(strings = {RELEASE_0_2, RELEASE_0_6})
    void helmRefusesToUpgradePodsThatAreTooOld(String commit, @TempDir Path folder)
            throws Exception {
        var namespace = withChart("earlier-" + commit.substring(0, 8), folder);
        archiveEarlierChart(commit, folder);
        namespace.run("helm install jangada earlier.tgz --no-hooks");

        assertThat(namespace.run(1, UPGRADE + " --reuse-values"))
                .contains("the pods run release 0.6.0 or earlier", "0.7.0 first");
    }

    @Test
    void kubernetesAcceptsTheObjectsForS3(@TempDir Path folder) throws Exception {
        var namespace = withChart("s3", folder);
        Files.writeString(folder.resolve("s3.yaml"), """
                continuousBackup: {s3Url: "s3://b/new"}
                restore: {s3Url: "s3://b/old", at: 12345678}
                jobPodLabels: {sidecar: "false"}
                s3: {region: r, credentialsSecret: keys, caSecret: ca, serviceAccountName: account}
                """);

        String yaml = namespace
                .run("helm template jangada chart.tgz --dry-run=server --values s3.yaml");

        Files.writeString(folder.resolve("objects.yaml"), yaml);
        namespace.run("kubectl create --dry-run=server -f objects.yaml");
        assertThat(yaml).contains("ETCD_INITIAL_CLUSTER_STATE: existing\n").containsSubsequence(
                "name: jangada-restore", "\"sidecar\": \"false\"", "\"account\"", "s3://b/old",
                "--at=12345678", "\"keys\"",
                "JANGADA_S3_REGION", "\"ca\"");
    }

    private Namespace withChart(String name, Path folder) throws Exception {
        Files.copy(Built.file(".tgz"), folder.resolve("chart.tgz"));
        return Namespace.create(plane, name, folder);
    }

    private static void archiveEarlierChart(String commit, Path folder) throws Exception {
        Programs.run("git", "-C", "..", "archive", "--format=tgz",
                "--output=" + folder.resolve("earlier.tgz"), commit + ":packages/helm");
    }

    private static void createClaim(Namespace namespace, String name) throws Exception {
        namespace.call("POST", "persistentvolumeclaims",
                Map.of("metadata", Map.of("name", name), "spec",
                        Map.of("accessModes", List.of("ReadWriteOnce"), "resources",
                                Map.of("requests", Map.of("storage", "1Gi")))));
    }
}
