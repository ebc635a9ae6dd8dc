// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.tls.PeerTls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The chart under the real controllers of Kubernetes, with real members. Needs {@code helm}, {@code kubectl}, {@code kube-apiserver} and
 * {@code kube-controller-manager}. A test that fails keeps the logs of its pods.
 */
@Tag("thorough")
@Tag("packages")
@Timeout(1200)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KubernetesIT {
    private static final String CONTINUOUS = " --set continuousBackup.claimName=backups";

    private ControlPlane plane;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        plane = new ControlPlane(folder);
        plane.start();
    }

    @AfterAll
    void stop() {
        plane.close();
    }

    @Test
    void aClusterOfAnEarlierReleaseIsUpgradedAndScaledWhileMembersFail(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        var namespace = Namespace.create(plane, "life", folder);
        // Builds the program now, so that no pod waits for that.
        assertThat(EarlierRelease.dist().resolve("bin/jangada")).isExecutable();
        EarlierRelease.packChart(folder.resolve("released.tgz"));
        try (var release = new Installation(namespace)) {
            Kubelet kubelet = release.kubelet();
            namespace.run(release.installing("released.tgz") + "--set image.tag="
                    + Container.RELEASED_TAG);
            release.await("three members", () -> kubelet.up().size() == 3);
            assertThat(release.upgrade(1, "--set members=5"))
                    .contains("first upgrade with members=3");
            assertThat(release.upgrade(1, "--set tls.peerSecret=peers")).contains("cannot change");
            try (var promises = new Promises(kubelet)) {
                // Kubernetes still shows this pod as ready.
                kubelet.failNode("jangada-0");
                release.beginUpgrade("--set image.tag=next");
                release.awaitRollout("waiting: pod 0 is not available");
                assertThat(kubelet.up()).containsOnlyKeys("jangada-1", "jangada-2");
                kubelet.repairNodes();
                release.awaitMembers(3, "next");
                promises.check();

                Map<String, Container> founders = kubelet.up();
                release.upgrade("--set image.tag=next,members=5" + Installation.WAIT);
                assertThat(kubelet.up()).hasSize(5).containsAllEntriesOf(founders);

                release.loseVolume("jangada-0");
                release.upgrade("--set members=3");
                release.awaitMembers(3, "next");
                promises.check();
                // JangadaMemberUnreachable must not fire for the removed members.
                for (Container member : kubelet.up().values()) {
                    release.await("two peers in the metrics",
                            () -> Programs.run("curl", "-sf", member.url("metrics") + "/metrics")
                                    .lines()
                                    .filter(line -> line.startsWith("etcd_network_active_peers"))
                                    .count() == 2);
                }
            }
        }
    }

    @Test
    void aRollbackAfterARefusedUpgradeBringsTheOldImageBack(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        var namespace = Namespace.create(plane, "refused", folder);
        try (var release = new Installation(namespace)) {
            release.install("--set members=1,image.tag=v1");
            assertThat(release.upgrade(1,
                    "--set image.tag=v2,backup.claimName=b,backup.schedule=never"))
                    .contains("spec.schedule");
            namespace.run("kubectl delete pod jangada-0"); // The StatefulSet has the new image already.
            release.awaitMembers(1, "v2");

            namespace.run("helm rollback jangada 1");

            release.awaitMembers(1, "v1");
        }
    }

    /** Without the shrink job, one of three members would be left. */
    @Test
    void aRevertInTheOrderOfArgoCdRemovesMembersAndRestartsPods(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        var namespace = Namespace.create(plane, "synced", folder);
        try (var release = new Installation(namespace)) {
            for (int members : List.of(1, 3, 1)) {
                new Sync(namespace)
                        .run(release.values() + "--set members=" + members + ",image.tag=v"
                                + members);
                release.awaitMembers(members, "v" + members);
            }
        }
    }

    @Test
    void bothKindsOfBackupAreRestoredWithTlsAndUsers(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        var namespace = Namespace.create(plane, "backups", folder);
        String secured = createSecrets(namespace);
        namespace.call("POST", "persistentvolumeclaims",
                Map.of("metadata", Map.of("name", "backups"), "spec",
                        Map.of("accessModes", List.of("ReadWriteOnce"), "resources",
                                Map.of("requests", Map.of("storage", "1Gi")))));
        Path backups = namespace.volume("backups");
        Path oldest = Files.createFile(backups.resolve("jangada_20200101T000000Z.db"));
        Path foreign = Files.createFile(backups.resolve("jangada-2_20200101T000000Z.db"));
        Files.createFile(backups.resolve("jangada_20200102T000000Z.db"));
        Files.writeString(folder.resolve("backup.yaml"),
                "backup: {schedule: '* * * * *', claimName: backups, keep: 2}");
        try (var release = new Installation(namespace)) {
            release.install(secured + " --set members=1" + CONTINUOUS);
            release.await("a first snapshot", () -> hasSnapshot(backups, "chain-000001"));
            client(namespace, release, "user add root:secret");
            client(namespace, release, "auth enable");
            client(namespace, release, "put greeting earlier");
            client(namespace, release, "put greeting hello");
            release.upgrade("--values backup.yaml");
            // The controller makes up for a missed run at once, so the test need not wait for the full minute.
            plane.call("PATCH", "/apis/batch/v1/namespaces/backups/cronjobs/jangada-backup/status",
                    Map.of("status",
                            Map.of("lastScheduleTime", Instant.now().minusSeconds(60).toString())));
            release.await("a backup", () -> !Files.exists(oldest));
            assertThat(foreign).exists();
            release.await("both writes in the continuous backup",
                    () -> Programs.run(Built.JANGADA, "backup", "list",
                            backups.resolve("jangada").toString()).contains(" to 3,"));

            namespace.run("helm uninstall jangada --wait");
            String restoring = secured
                    + " --set image.tag=v1,restore.claimName=backups,restore.flags={--bump-revision=1000,--mark-compacted}";
            assertThat(namespace.run(1, release.installing("chart.tgz") + restoring))
                    .contains("the claim data-jangada-0 exists");
            namespace.run(
                    "kubectl delete pvc -l app.kubernetes.io/name=jangada,app.kubernetes.io/instance=jangada");
            assertThat(namespace.run(1,
                    release.installing("chart.tgz") + restoring + ",restore.file=missing.db"))
                    .contains("failed pre-install");
            uninstallWithVolumes(namespace);

            release.install(restoring + ",members=1,restore.at=2");
            assertThat(client(namespace, release, "get greeting -w fields")).contains("\"earlier\"",
                    "\"Revision\" : 1002");
            uninstallWithVolumes(namespace);

            release.install(restoring + CONTINUOUS);
            release.awaitMembers(3, "v1");
            assertThat(client(namespace, release, "get greeting -w fields")).contains("\"hello\"",
                    "\"Revision\" : 1003");
            release.await("a chain of the restored cluster",
                    () -> hasSnapshot(backups, "chain-000002"));
        }
    }

    private static boolean hasSnapshot(Path volume, String chain) {
        String[] files = volume.resolve("jangada").resolve(chain).toFile().list();
        return files != null && Stream.of(files).anyMatch(name -> name.endsWith(".manifest.gz"));
    }

    private static void uninstallWithVolumes(Namespace namespace) throws Exception {
        namespace.run("helm uninstall jangada --wait");
        namespace.run(
                "kubectl delete pvc -l app.kubernetes.io/name=jangada,app.kubernetes.io/instance=jangada");
    }

    @Test
    void kubernetesAcceptsTheObjectsForS3(@TempDir Path folder) throws Exception {
        var namespace = Namespace.create(plane, "s3", folder);
        Files.copy(Built.file(".tgz"), folder.resolve("chart.tgz"));
        Files.writeString(folder.resolve("s3.yaml"), """
                continuousBackup: {s3Url: "s3://b/new"}
                restore: {s3Url: "s3://b/old", at: 12345678}
                s3: {region: r, credentialsSecret: keys, caSecret: ca, serviceAccountName: account}
                """);

        String yaml = namespace
                .run("helm template jangada chart.tgz --dry-run=server --values s3.yaml");

        Files.writeString(folder.resolve("objects.yaml"), yaml);
        namespace.run("kubectl create --dry-run=server -f objects.yaml");
        assertThat(yaml).contains("ETCD_INITIAL_CLUSTER_STATE: existing\n").containsSubsequence(
                "name: jangada-restore", "\"account\"", "s3://b/old", "--at=12345678", "\"keys\"",
                "JANGADA_S3_REGION", "\"ca\"");
    }

    /** Returns the flag that gives the secrets to the chart. */
    private String createSecrets(Namespace namespace) throws Exception {
        PeerTls tls = plane.authority().mutual("members", "*.jangada-members." + namespace.domain(),
                "jangada." + namespace.domain());
        Files.copy(tls.certificateFile(), namespace.folder().resolve("tls.crt"));
        Files.copy(tls.keyFile(), namespace.folder().resolve("tls.key"));
        Files.copy(plane.authority().file(), namespace.folder().resolve("ca.crt"));
        namespace.run("kubectl create secret generic tls --from-file=tls.crt,tls.key,ca.crt");
        namespace.run(
                "kubectl create secret generic root --from-literal=username=root --from-literal=password=secret");
        return "--set tls.clientSecret=tls,tls.peerSecret=tls,auth.rootSecret=root";
    }

    private static String client(Namespace namespace, Installation release, String arguments)
            throws Exception {
        Stream<String> program = Stream.of("env", "-C", namespace.folder().toString(),
                "JANGADA_JAVA_OPTS=" + namespace.javaOptions(),
                Built.JANGADA,
                "--endpoints=https://jangada." + namespace.domain() + ":" + release.clientPort(),
                "--cacert=ca.crt", "--cert=tls.crt", "--key=tls.key", "--user=root:secret",
                "--command-timeout=2m");
        return Programs.run(
                Stream.concat(program, Stream.of(arguments.split(" ", 0))).toArray(String[]::new));
    }

    @Test
    @EnabledIfSystemProperty(named = "jangada.sequences", matches = ".+", disabledReason = "needs -Djangada.sequences=N")
    void changesThatFailCanBeUndone(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
            throws Exception {
        var namespace = Namespace.create(plane, "undone", folder);
        try (var release = new Installation(namespace)) {
            release.install("--set members=1,image.tag=v1");
            try (var promises = new Promises(release.kubelet())) {
                release.upgrade("--set members=3" + Installation.WAIT);

                release.beginUpgrade("--set flags={--no-such-flag}");
                release.awaitRollout("waiting: pod 2 is not available");
                namespace.run("helm rollback jangada" + Installation.WAIT);
                assertThat(release.kubelet().up()).hasSize(3);

                release.kubelet().failNode("jangada-0");
                assertThat(release.upgrade(1, "--set members=1 --timeout=10s"))
                        .contains("pre-upgrade hooks failed");
                release.await("the end of the hook", () -> namespace
                        .get("pods?labelSelector=job-name=jangada-shrink").path("items").isEmpty());
                release.kubelet().repairNodes();
                release.awaitMembers(3, "v1");
                promises.check();

                Map<String, Container> before = release.kubelet().up();
                namespace.run("kubectl rollout restart statefulset/jangada");
                release.upgrade(Installation.WAIT);
                assertThat(release.kubelet().up().values()).hasSize(3)
                        .doesNotContainAnyElementsOf(before.values());

                // The hook fails halfway: it has removed the members, but Helm has not changed the StatefulSet.
                Files.writeString(folder.resolve("hook.yaml"),
                        namespace.run("helm get hooks jangada --revision=1"));
                namespace.run(
                        "kubectl create -f hook.yaml -l app.kubernetes.io/name=jangada-shrink");
                namespace.run(
                        "kubectl wait job/jangada-shrink --for=condition=complete --timeout=5m");
                assertThat(release.kubelet().up()).hasSize(1);
                release.upgrade("--set members=3");
                release.awaitMembers(3, "v1");
                promises.check();

                namespace.run("helm rollback jangada 1");
                release.awaitMembers(1, "v1");
                promises.check();
            }
            release.loseVolume("jangada-0");
            release.await("the refusal to begin an empty cluster",
                    () -> Files.readString(folder.resolve("jangada-0.log"))
                            .contains("names no other member"));
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "jangada.sequences", matches = ".+", disabledReason = "needs -Djangada.sequences=N")
    void theManifestsAreInstalledAndUpgradedWithoutHelm(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        var namespace = new Namespace(plane, "default", folder);
        try (var release = new Installation(namespace)) {
            for (String tag : List.of("v1", "v2")) {
                Files.writeString(folder.resolve("jangada.yaml"),
                        Files.readString(Path.of("kubernetes/jangada.yaml")).replace(Built.VERSION,
                                tag));
                namespace.run(
                        "kubectl delete job -l app.kubernetes.io/name=jangada-rollout,app.kubernetes.io/instance=jangada");
                namespace.run("kubectl apply -f jangada.yaml");
                release.awaitMembers(3, tag);
            }
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @EnabledIfSystemProperty(named = "jangada.sequences", matches = ".+", disabledReason = "needs -Djangada.sequences=N")
    void randomOperationsKeepAMajorityAndAllWrites(long seed,
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        var namespace = Namespace.create(plane, "seed-" + seed, folder);
        try (var release = new Installation(namespace)) {
            new RandomOperations(namespace, release, seed).run();
        }
    }

    static LongStream seeds() {
        return LongStream.iterate(Long.getLong("jangada.seed", 1), seed -> seed + 1)
                .limit(Integer.getInteger("jangada.sequences", 1));
    }
}
