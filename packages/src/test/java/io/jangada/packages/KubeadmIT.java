// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/**
 * Follows docs/server/kubeadm.md with the real kubeadm. The test stands in for the kubelet: it runs the pod's command in the image, with the pod's
 * mounts and probes. The node has a network of its own, since kubeadm fixes the ports.
 *
 * <p>
 * This is the quick check. {@code verification/kubernetes/run kubeadm} runs the whole page under real kubelets.
 */
@Tag("thorough")
@Tag("packages")
class KubeadmIT {
    /** kubeadm refuses a loopback address. This one is reserved for documentation (RFC 5737). */
    private static final String NETWORK = "ip link set lo up; ip address add 192.0.2.1/32 dev lo\n";
    private static final String NODE = """
            ---
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: InitConfiguration
            localAPIEndpoint: {advertiseAddress: 192.0.2.1}
            nodeRegistration: {name: node1}
            """;
    private static final String PHASES = """
            for phase in "certs etcd-"{ca,server,peer,healthcheck-client} "etcd local"; do
              kubeadm --rootfs "$0" init phase $phase --config /kubeadm.yaml
            done
            """;
    /** The test is inside the container already. */
    private static final String KUBECTL = """
            kubectl() { while [ "$1" != -- ]; do shift; done; shift; "$@" --command-timeout=60s --dial-timeout=60s; }
            """;

    @Test
    void theImageServesInKubeadmsPod(@TempDir Path node) throws Exception {
        assumeTrue(Programs.run("id", "-u").strip().equals("0"), "kubeadm needs root");
        JsonObject pod = podFromKubeadm(node);
        JsonObject container = pod.getAsJsonArray("containers").get(0).getAsJsonObject();
        assertThat(text(container, "image"))
                .isEqualTo("localhost/jangada/etcd:3.7.0-jangada." + Built.VERSION);
        assertThat(pod.toString()).as("the image chooses the user").doesNotContain("runAs");
        Image image = Image.of(Built.ARCHITECTURE);
        List<String> command = new ArrayList<>(List.of("unshare", "--net"));
        command.addAll(image.container(node, image.user(), NETWORK + mounts(pod, container),
                container.get("command")));

        try (Member member = new Member(command, Map.of(), node.resolve("log"))) {
            member.awaitLog("ready to serve client requests");
            for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
                assertThat(member.beside("curl -fsS --retry 5 " + url(container, probe)))
                        .isEqualTo("ok\n");
            }
            assertThat(member.beside(KUBECTL + block("member list") + block("snapshot save")))
                    .contains("started, node1, https://192.0.2.1:2380", "is healthy");
            member.stop();
        }
        assertThat(node.resolve("var/lib/etcd/backup.db")).isNotEmptyFile();
    }

    private static JsonObject podFromKubeadm(Path node) throws Exception {
        String kubernetes = Programs.run("kubeadm", "version", "-o", "short").strip();
        Files.writeString(node.resolve("kubeadm.yaml"),
                block("ClusterConfiguration").replace("REGISTRY", "localhost").replace("VERSION",
                        Built.VERSION) + "kubernetesVersion: " + kubernetes + "\n" + NODE);
        Programs.run("unshare", "--net", "bash", "-ec", NETWORK + PHASES, node.toString());
        Object manifest = new Yaml()
                .load(Files.readString(node.resolve("etc/kubernetes/manifests/etcd.yaml")));
        return new Gson().toJsonTree(manifest).getAsJsonObject().getAsJsonObject("spec");
    }

    private static String mounts(JsonObject pod, JsonObject container) {
        StringBuilder script = new StringBuilder();
        for (JsonElement mount : container.getAsJsonArray("volumeMounts")) {
            JsonObject volume = named(pod.get("volumes"), text(mount, "name"));
            script.append("mkdir -p %2$s; mount --bind /srv%1$s %2$s\n"
                    .formatted(text(volume.get("hostPath"), "path"), text(mount, "mountPath")));
        }
        return script.toString();
    }

    private static String url(JsonObject container, String probe) {
        JsonElement get = container.getAsJsonObject(probe).get("httpGet");
        return text(get, "scheme") + "://" + text(get, "host") + ":"
                + text(named(container.get("ports"), text(get, "port")), "containerPort")
                + text(get, "path");
    }

    private static JsonObject named(JsonElement list, String name) {
        return list.getAsJsonArray().asList().stream().filter(one -> text(one, "name").equals(name))
                .findFirst().orElseThrow().getAsJsonObject();
    }

    private static String text(JsonElement object, String field) {
        return object.getAsJsonObject().get(field).getAsString();
    }

    /** The page's first block of code that has {@code words}. */
    private static String block(String words) throws IOException {
        return Pattern.compile("(?s)```\\w*\n(.*?)```")
                .matcher(Files.readString(Path.of("../docs/server/kubeadm.md"))).results()
                .map(found -> found.group(1).stripIndent()).filter(code -> code.contains(words))
                .findFirst().orElseThrow();
    }
}
