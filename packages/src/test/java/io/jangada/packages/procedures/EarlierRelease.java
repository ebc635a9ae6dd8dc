// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Set;

/** Procedures that begin with the chart and image of the last release. */
record EarlierRelease(Release release, Terminal terminal, Cluster cluster) {
    EarlierRelease(Release release) {
        this(release, release.terminal(), release.cluster());
    }

    void install() throws Exception {
        terminal.run("git -C '%s' archive --format=tgz %s:packages/helm >released.tgz"
                .formatted(Path.of("..").toAbsolutePath(), Nodes.releasedCommit()));
        terminal.run(
                "helm install jangada released.tgz --values values.yaml --set image.tag=released");
        cluster.check(new Wanted(3, "released"));
    }

    void upgradeAndRollBack() throws Exception {
        cluster.requireReady(2);
        release.upgrade("--set image.tag=a");
        release.verify("upgrade from the last release's chart and image", 3, "a");

        cluster.requireReady(2);
        terminal.run("helm rollback jangada --timeout 15m");
        release.verify("roll back to the last release's chart and image", 3, "released");
    }

    /** The earlier chart accepts a flag that makes each pod a cluster of its own. The operator keeps the cluster of pod 1. */
    void repairASplitBrain() throws Exception {
        cluster.ignore(Set.of("jangada-0", "jangada-2"));
        terminal.run(
                "helm upgrade jangada released.tgz --reuse-values --no-hooks --set flags={--force-new-cluster}");
        terminal.run("kubectl delete pod -l " + Pod.MEMBERS);
        cluster.awaitReady(3);
        checkThatAnObserverNotices();

        release.uninstall();
        release.begin(Release.INSTALL);
        release.awaitRolloutLog("the pods name different clusters");

        release.uninstall();
        terminal.run("kubectl delete pvc data-jangada-0 data-jangada-2");
        cluster.ignore(Set.of());
        release.install("");
        release.verify("repair a split brain that the last release's chart made", 3, "a");
    }

    private void checkThatAnObserverNotices() {
        assertThatThrownBy(() -> {
            try (var observer = new Observer(terminal, Client.plain(), new WriteHistory())) {
                for (Pod pod : cluster.pods()) {
                    observer.write(pod);
                }
            }
        }).hasMessageFindingMatch("the earlier write|another key");
    }
}
