// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.jangada.harness.LoggedProcess;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The routine procedures. Each continues with the release that the one above it leaves. */
record DailyChanges(Release release, Terminal terminal, Cluster cluster) {
    DailyChanges(Release release) {
        this(release, release.terminal(), release.cluster());
    }

    void installWithJmx() throws Exception {
        String jmx = Stream.of("port=9010", "host=127.0.0.1", "authenticate=false", "ssl=false")
                .map(option -> " -Dcom.sun.management.jmxremote." + option)
                .collect(Collectors.joining());
        terminal.run(Page.block("REGISTRY").replace("REGISTRY/jangada", Nodes.image())
                + "--values values.yaml --set 'javaOptions=" + LoggedProcess.JAVA_OPTIONS + jmx
                + "'" + Release.WAIT);
        release.verify("install with --wait", 3, "a");

        terminal.run("kubectl exec jangada-0 -- bash -c ': </dev/tcp/127.0.0.1/9010'");
        assertThat(terminal.run(Page.block("etcdctl member list") + Release.PATIENT))
                .contains(Pod.names(3));
        assertThat(terminal
                .run("kubectl exec jangada-0 -- etcdctl --endpoints=jangada:2379 member list"
                        + Release.PATIENT))
                .contains(Pod.names(3));
        release.verify("run etcdctl beside a member with a JMX port", 3, "a");
    }

    void addMembersWithALateJob() throws Exception {
        List<String> founders = cluster.podUids();
        cluster.requireReady(3);
        // No node has room for this job.
        release.begin(Release.UPGRADE + "--set members=5,jobResources.requests.cpu=10000");
        cluster.observe(Duration.ofMinutes(1));
        terminal.awaitLog(Pod.label(3), "no running member lists this pod yet");
        terminal.awaitLog(Pod.label(4), "no running member lists this pod yet");
        List<String> all = cluster.podUids();

        release.upgrade("--set members=5" + Release.WAIT);

        assertThat(cluster.podUids()).containsAll(founders).isEqualTo(all);
        release.verify("add members, whose pods wait a minute for the job", 5, "a");
    }

    void removeMembersAfterALoss() throws Exception {
        cluster.requireReady(3);
        release.replaceVolume(0);
        release.upgrade("--set members=3");
        // JangadaMemberUnreachable must not fire for the removed members.
        for (Pod pod : cluster.pods()) {
            terminal.await("two peers in the metrics",
                    () -> Client.metric(pod, "etcd_network_active_peers").size() == 2);
        }
        release.verify("remove members while another member recovers its data", 3, "a");
    }

    void restartAllPods() throws Exception {
        List<String> before = cluster.podUids();
        cluster.requireReady(2);
        terminal.run("kubectl rollout restart statefulset/jangada");
        release.upgrade("");
        assertThat(cluster.podUids()).doesNotContainAnyElementsOf(before);
        release.verify("restart all pods", 3, "a");
    }

    void replaceAVolume() throws Exception {
        JsonNode before = release.claims().get(1).at("/spec/volumeName");
        cluster.requireReady(2);
        release.replaceVolume(1);
        cluster.awaitReady(3);
        assertThat(release.claims().get(1).at("/spec/volumeName")).isNotEqualTo(before);
        release.verify("replace a lost volume", 3, "a");
    }

    /** The nodes have no CSI driver. So this checks the claims and the StatefulSet, but no file system grows. */
    void growVolumes() throws Exception {
        List<String> before = cluster.podUids();
        cluster.requireReady(3);
        terminal.run(Page.block("--cascade=orphan"));
        assertThat(release.claims())
                .extracting(claim -> claim.at("/spec/resources/requests/storage").asText())
                .containsOnly("16Gi");
        assertThat(terminal.run("kubectl get statefulset jangada -o jsonpath={..requests.storage}"))
                .isEqualTo("16Gi");
        assertThat(cluster.podUids()).isEqualTo(before);
        release.verify("grow the volumes' claims (no CSI driver resizes them here)", 3, "a");
    }
}
