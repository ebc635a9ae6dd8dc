// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;

/** Procedures that take a node away, so no other test may run beside them. Closing repairs the nodes. */
record NodeOutages(Release release, Terminal terminal, Cluster cluster) implements AutoCloseable {

    private static final String REPAIR = "node-link node2 up; kubectl uncordon node1 node2";
    private static final String DRAIN = "kubectl drain --delete-emptydir-data --pod-selector="
            + Pod.MEMBERS;

    NodeOutages(Release release) {
        this(release, release.terminal(), release.cluster());
    }

    /** Puts pod 0 on node2, and the majority beside the control plane on node1. Their volumes keep them there. */
    void installOnBothNodes() throws IOException {
        terminal.run("kubectl cordon node1");
        release.install("--set members=1");
        terminal.run("kubectl uncordon node1; kubectl cordon node2");
        release.upgrade("--set members=3");
    }

    void drain() throws Exception {
        cluster.requireReady(2);
        terminal.run(DRAIN + " node2");
        assertThat(cluster.voters().intact()).containsExactly("jangada-1", "jangada-2");
        assertThat(terminal.run(1, DRAIN + " node1 --timeout=5s")).contains("disruption budget");
        terminal.run(REPAIR);
        cluster.awaitReady(3);
        release.verify("drain a node, while the budget protects the other", 3, "a");
    }

    /** Kubernetes still shows the partitioned pod as ready. */
    void changeDuringAPartition() throws Exception {
        List<String> majority = cluster.podUids().subList(1, 3);
        terminal.run("kubectl cordon node2; node-link node2 down");
        assertThat(terminal.run(1, Release.UPGRADE + "--set members=1 --timeout=25s"))
                .contains("pre-upgrade hooks failed");
        terminal.await("the end of the hook",
                () -> terminal.pods("job-name=jangada-shrink").isEmpty());

        cluster.requireReady(2);
        release.begin(Release.UPGRADE + "--set image.tag=b");
        release.awaitRolloutLog("waiting: pod 0 is not available");
        assertThat(cluster.podUids()).containsAll(majority);
        assertThat(cluster.voters().members()).isEqualTo(Pod.names(3));

        terminal.run(REPAIR);
        release.awaitRollout();
        release.verify("a removal fails and an upgrade waits while a node is partitioned", 3, "b");
    }

    /** A partition stands in for a node that is off. */
    void continueWithoutANode() throws Exception {
        terminal.run("kubectl cordon node2; node-link node2 down");
        terminal.run(Page.block("--grace-period=0"));
        release.continueFromTheLastVolume();
        release.verify("continue from the last volume while a node is unreachable", 3, "a");
    }

    @Override
    public void close() throws IOException {
        terminal.start(REPAIR).exits(0);
    }
}
