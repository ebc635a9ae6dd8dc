// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Procedures that begin with the chart and image of the release {@code name}, such as 0.5.0. */
record EarlierRelease(String name, Release release, Terminal terminal, Cluster cluster) {

    private static final Path ROOT = Path.of("..").toAbsolutePath();

    EarlierRelease(String name, Release release) {
        this(name, release, release.terminal(), release.cluster());
    }

    static String lastName() throws IOException {
        return listed().getLast().getLast();
    }

    /** The words of each line: the commit comes first, and the name last. */
    private static List<List<String>> listed() throws IOException {
        return Files.readAllLines(ROOT.resolve("config/releases.txt")).stream()
                .map(line -> List.of(line.split(" ", -1))).toList();
    }

    void install() throws Exception {
        String commit = listed().stream().filter(words -> words.getLast().equals(name)).findFirst()
                .orElseThrow().getFirst();
        terminal.run("git -C '%s' archive --format=tgz %s:packages/helm >released.tgz"
                .formatted(ROOT, commit));
        terminal.run(
                "helm install jangada released.tgz --values values.yaml --set image.tag=" + name);
        cluster.check(new Wanted(3, name));
    }

    void upgradeAndRollBack() throws Exception {
        cluster.requireReady(2);
        release.upgrade("--set image.tag=a");
        release.verify("upgrade from the chart and image of " + name, 3, "a");

        cluster.requireReady(2);
        terminal.run("helm rollback jangada --timeout 15m");
        release.verify("roll back to the chart and image of " + name, 3, name);
    }

    /** For a release that cannot be in one cluster with this build. */
    void upgradeByReinstalling() throws Exception {
        assertThat(terminal.run(1, Release.UPGRADE + "--set image.tag=a"))
                .contains("uninstall, and install again");
        cluster.check(new Wanted(3, name));

        release.uninstall();
        release.install("");
        release.verify("uninstall " + name + ", and install this build on its volumes", 3, "a");
    }

    /** The chart of 0.5.0 accepts a flag that makes each pod a cluster of its own. The operator keeps the cluster of pod 1. */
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
        release.verify("repair a split brain that the chart of 0.5.0 made", 3, "a");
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
