// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.jangada.packages.Http;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/** Installs a release over the volumes of an earlier one. All procedures but the first two begin with three members. */
record Reinstalls(Release release, Terminal terminal, Cluster cluster) {
    Reinstalls(Release release) {
        this(release, release.terminal(), release.cluster());
    }

    void afterATooLargeInstall() throws Exception {
        terminal.run("kubectl create quota volumes --hard=persistentvolumeclaims=2");
        release.begin(Release.INSTALL);
        terminal.awaitLog(Pod.label(0), "2 of 3 pods have a claim");
        release.uninstall();
        terminal.run("kubectl delete pvc,quota --all");

        release.install("--no-hooks");
        cluster.awaitReady(3);
        release.verify("give up a first install that does not fit, and install with --no-hooks", 3,
                "a");
    }

    void withMoreMembers() throws Exception {
        release.install("--set members=1");
        release.verify("install one member", 1, "a");
        release.uninstall();
        release.install("");
        release.verify("reinstall with more members", 3, "a");
    }

    void withoutVolume0() throws Exception {
        release.uninstall();
        terminal.run("kubectl delete pvc data-jangada-0");
        release.install("");
        release.verify("reinstall after volume 0 was lost", 3, "a");
    }

    void withOneMemberWithoutVolume0() throws Exception {
        release.uninstall();
        terminal.run("kubectl delete pvc data-jangada-0");
        release.begin(Release.INSTALL + "--set members=1");
        terminal.awaitLog(Pod.label(0), "volume 1 has no pod, and may hold data");
        checkThatPodsAndJobWait();
        release.upgrade("--set members=3");
        release.verify("reinstall one member after volume 0 was lost: it waits for three", 3, "a");
    }

    void withTooFewMembers() throws Exception {
        release.uninstall();
        release.begin(Release.INSTALL + "--set members=1");
        release.awaitRolloutLog("its cluster has 3 members");
        checkThatPodsAndJobWait();
        release.upgrade("--set members=3");
        release.verify("reinstall too few members for the quorum: they wait for three", 3, "a");
    }

    void syncWithoutVolume0() throws Exception {
        var sync = new Sync(release);
        sync.delete();
        terminal.run("kubectl delete pvc data-jangada-0");
        sync.begin(new Wanted(1, "b"));
        terminal.awaitLog(Pod.label(0), "volume 1 has no pod, and may hold data");
        checkThatPodsAndJobWait();
        sync.run(new Wanted(3, "b"));
        release.verify("Argo CD's order: reinstall one member, then three, after volume 0 was lost",
                3, "b");
    }

    void fromTheLastVolume() throws Exception {
        terminal.run(
                "kubectl delete pvc --wait=false data-jangada-{0,1}; kubectl delete pod jangada-{0,1}");
        cluster.observe(Duration.ofSeconds(15));
        assertThat(lastTerm(0)).isLessThan(2);
        assertThat(lastTerm(2)).isGreaterThanOrEqualTo(2);
        assertThat(terminal.run(Page.block("survivor.db"))).contains("Snapshot saved", "Bound");
        assertThat(terminal.file("survivor.db")).isNotEmptyFile();

        release.continueFromTheLastVolume();
        terminal.run(Page.block("old-*"));
        release.verify("continue from the last volume", 3, "a");

        cluster.requireReady(2);
        terminal.run(Page.block("image.tag=VERSION").replace("VERSION", "b"));
        release.verify("upgrade the image", 3, "b");
    }

    /** The release was installed with {@code restore.fromMember}. */
    void afterAnUninstallByMistake() throws Exception {
        Files.writeString(terminal.file("values.yaml"), "restore: {fromMember: 2}\n",
                StandardOpenOption.APPEND);
        String reinstall = Page.block("restore=null");
        release.uninstall();
        assertThat(terminal.run(1, Release.INSTALL)).contains("install without the restore values");
        terminal.run(reinstall);
        release.verify("reinstall a restored release that was uninstalled by mistake", 3, "a");

        terminal.run("helm uninstall jangada --keep-history --wait");
        terminal.run(reinstall);
        release.verify("reinstall a release whose history was kept", 3, "a");

        terminal.run("helm uninstall jangada --keep-history --wait");
        terminal.run(1, "helm rollback jangada 1 --timeout 10s");
        assertThat(terminal.run("helm status jangada")).contains("pending-rollback");
        terminal.run("helm uninstall jangada");
        terminal.run(reinstall);
        release.verify("reinstall after a rollback of an uninstalled release", 3, "a");
    }

    private long lastTerm(int ordinal) throws Exception {
        terminal.await("a response from pod " + ordinal,
                () -> !Http.text(
                        "http://" + cluster.pods().get(ordinal).address() + ":2381/health/member")
                        .isEmpty());
        String command = Page.block("/health/member").replace("NAMESPACE", terminal.namespace())
                .replace("jangada-2", "jangada-" + ordinal);
        return new ObjectMapper().readTree(terminal.run(command)).path("lastTerm").asLong();
    }

    void loseAllVolumes() throws Exception {
        terminal.run("kubectl delete pvc --wait=false -l " + Pod.MEMBERS);
        terminal.run("kubectl delete pod -l " + Pod.MEMBERS);
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            terminal.awaitLog(Pod.label(ordinal), "waiting: ");
        }
        checkThatPodsWait();
        release.report("lose all volumes: the pods found no empty cluster", 0);
    }

    private void checkThatPodsAndJobWait() throws Exception {
        release.awaitRolloutLog("waiting: ");
        checkThatPodsWait();
        assertThat(terminal.run("kubectl get job jangada-rollout -o jsonpath={.status.active}"))
                .isEqualTo("1");
    }

    private void checkThatPodsWait() throws Exception {
        cluster.observe(Duration.ofSeconds(15));
        assertThat(cluster.pods()).isNotEmpty()
                .allMatch(pod -> !pod.isReady() && pod.restartCount() == 0, "waiting");
    }
}
