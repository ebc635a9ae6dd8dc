// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerFlags;
import io.kubernetes.client.openapi.models.V1PodDisruptionBudget;
import io.kubernetes.client.openapi.models.V1StatefulSet;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Helm chart and the manifests, without a Kubernetes. Needs {@code helm}. */
@Tag("thorough")
@Timeout(600)
class ChartIT {
    @Test
    void theManifestsAreTheChartWithItsDefaults() throws Exception {
        Programs.run("helm", "lint", "--strict", Built.file(".tgz").toString());
        String manifests = Files.readString(Path.of("kubernetes/jangada.yaml"));
        assertThat(manifests).contains("image: jangada:" + Built.VERSION + "\n");
        assertThat(Chart.objects(manifests)).hasSize(4).isEqualTo(Chart.objects(Chart.yaml()));
    }

    @Test
    void theSchemaFindsAMisspelledField() throws Exception {
        String misspelled = Chart.yaml().replace("readinessProbe", "readynessProbe");
        assertThatThrownBy(() -> Chart.objects(misspelled)).hasMessageContaining("readynessProbe");
    }

    @Test
    void allValuesTogetherMakeValidObjectsAndFlags() throws Exception {
        String yaml = Chart.yaml("members=5", "tls.clientSecret=c", "tls.peerSecret=p",
                "storage.className=fast",
                "flags={--auto-compaction-retention=1h}", "nodeSelector.disk=ssd",
                "tolerations[0].key=etcd",
                "image.pullSecrets[0].name=login");
        var pod = requireNonNull(requireNonNull(Chart.first(V1StatefulSet.class, yaml).getSpec())
                .getTemplate().getSpec());
        FlagValues flags = FlagValues
                .of(FlagArguments.parse(requireNonNull(pod.getContainers().getFirst().getArgs())
                        .stream().map(argument -> argument.replace("$(POD_NAME)", "jangada-4"))
                        .toList()), Map.of());
        ServerConfig config = ServerFlags.config(flags);
        config.checkFirstStart();
        assertThat(config.initialCluster()).hasSize(5);
        assertThat(flags.notes()).isEmpty();
        assertThat(config.tlsNotes()).isEmpty();
        assertThat(requireNonNull(
                requireNonNull(Chart.first(V1PodDisruptionBudget.class, yaml).getSpec())
                        .getMinAvailable())
                .getIntValue()).isEqualTo(3);
        assertThat(Programs.run(1, Chart.command("members=4"))).contains("members");
    }

    @Test
    void thePodsSurviveARollingRestartAndALostVolume(@TempDir Path folder) throws Exception {
        try (Pods pods = new Pods(folder)) {
            pods.startAll();
            pods.member(0).put(pods.url(0, "client"));
            for (int pod = Pods.COUNT - 1; pod >= 0; pod--) {
                pods.member(pod).stop();
                pods.start(pod, pod == 0 ? "new-volume" : "volume");
                pods.awaitReady(pod);
            }
            pods.member(0).hasTheKey(pods.url(0, "client"));
            while (!pods.member(0).log().contains("member has caught up and votes again")) {
                pods.member(0).put(pods.url(0, "client"));
            }
            pods.member(1).stop();
            pods.member(0).put(pods.url(0, "client"));
        }
    }
}
