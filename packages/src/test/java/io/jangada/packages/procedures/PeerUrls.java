// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.tls.TestAuthority;
import java.io.IOException;

/** Procedures in which the cluster lists other peer URLs than the chart has. Each continues with the release that the one above leaves. */
record PeerUrls(Release release, Terminal terminal, Cluster cluster) {

    PeerUrls(Release release) {
        this(release, release.terminal(), release.cluster());
    }

    void reinstallWithAnotherPort() throws Exception {
        release.install("--set members=1,ports.peer=2390");
        release.verify("install one member on another peer port", 1, "a");
        release.uninstall();
        release.begin(Release.INSTALL);
        release.awaitRolloutLog("not enough started members");
        etcdctl("member update " + idOfPod0() + " --peer-urls=" + urlOfPod0("http"));
        release.awaitRollout();
        release.verify("reinstall with the usual peer port, and update the member's URL", 3, "a");
    }

    void reinstallWithPeerTls(TestAuthority authority) throws Exception {
        release.uninstall();
        release.createTlsSecret(authority);
        release.install("--set tls.peerSecret=tls");
        release.verify("reinstall with peer TLS", 3, "a");
    }

    void restartWithLabels() throws Exception {
        cluster.requireReady(2);
        release.upgrade("--set podLabels.team=orders,jobPodLabels.sidecar=none");
        assertThat(terminal.pods("team=orders")).map(Pod::name).isEqualTo(Pod.names(3));
        assertThat(terminal.pods("sidecar=none")).map(Pod::name).singleElement().asString()
                .startsWith("jangada-rollout");
        release.verify("add labels: the restart adds no member", 3, "a");
    }

    void replaceAVolume() throws Exception {
        release.replaceVolume(0);
        cluster.awaitReady(3);
        release.verify("replace a volume whose member is listed without TLS", 3, "a");
    }

    /** The member that this procedure adds is the one that the job of 0.6.0 would add. */
    void removeASecondMember() throws Exception {
        etcdctl("member add twin --peer-urls=" + urlOfPod0("https"));
        var pods = cluster.podUids();
        release.begin(Release.UPGRADE + "--set podAnnotations.team=orders");
        String advice = release.awaitRolloutLog("etcdctl member remove");
        assertThat(cluster.podUids()).isEqualTo(pods);
        assertThat(advice).contains("The pod runs " + idOfPod0());

        cluster.requireReady(2);
        etcdctl(advice.substring(advice.indexOf("member remove")));
        release.awaitRollout();
        release.verify("remove a pod's second member, as the job says", 3, "a");
    }

    private String idOfPod0() throws IOException {
        return etcdctl("endpoint status").split(", ", -1)[1];
    }

    private String urlOfPod0(String scheme) {
        return "%s://jangada-0.jangada-members.%s.svc.cluster.local:2380".formatted(scheme,
                terminal.namespace());
    }

    private String etcdctl(String arguments) throws IOException {
        return terminal.run("kubectl exec jangada-0 -- etcdctl " + arguments + Release.PATIENT);
    }
}
