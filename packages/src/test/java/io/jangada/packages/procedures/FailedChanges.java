// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import static org.assertj.core.api.Assertions.assertThat;

/** Changes that fail, and their remedies. Each continues with the release that the one above it leaves. */
record FailedChanges(Release release, Terminal terminal, Cluster cluster) {
    FailedChanges(Release release) {
        this(release, release.terminal(), release.cluster());
    }

    void rollBackARefusedUpgrade() throws Exception {
        release.install("--set members=1");
        assertThat(terminal.run(1,
                Release.UPGRADE + "--set image.tag=b,backup.claimName=b,backup.schedule=never"))
                .contains("spec.schedule");
        terminal.run("kubectl delete pod jangada-0"); // The StatefulSet has the new image already.
        cluster.awaitReady(1);
        release.verify("restart a single member", 1, "b");

        terminal.run("helm rollback jangada 1");
        release.verify("roll back an upgrade that Kubernetes refused", 1, "a");
    }

    void rollBackABadFlag() throws Exception {
        release.upgrade("--set members=3" + Release.WAIT);
        release.verify("add members with --wait", 3, "a");

        cluster.requireReady(2);
        release.begin(Release.UPGRADE + "--set flags={--no-such-flag}");
        terminal.awaitLog(Pod.label(2), "not defined: -no-such-flag");
        release.awaitRolloutLog("waiting: pod 2 is not available");
        terminal.run("helm rollback jangada" + Release.WAIT);
        release.verify("roll back a setting that prevents startup", 3, "a");
    }

    /** The hook has removed the members, but Helm has not changed the StatefulSet. */
    void undoAHalfFinishedRemoval() throws Exception {
        terminal.run(
                "helm get hooks jangada --revision=1 | kubectl create -f - -l app.kubernetes.io/name=jangada-shrink");
        terminal.run("kubectl wait job/jangada-shrink --for=condition=complete --timeout=15m");
        assertThat(cluster.voters().members()).containsExactly("jangada-0");

        release.upgrade("--set members=3");
        release.verify("undo a half-finished removal of members", 3, "a");
    }

    void rollBackToOneMember() throws Exception {
        cluster.requireReady(1);
        terminal.run("helm rollback jangada 1");
        release.verify("roll back to fewer members", 1, "a");
    }
}
