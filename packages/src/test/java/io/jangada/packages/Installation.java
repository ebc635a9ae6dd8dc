// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.jangada.harness.FreePorts;
import io.jangada.harness.LoggedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The release {@code jangada} in a namespace with a {@link Kubelet}, and what its operator does with it. */
final class Installation implements AutoCloseable {
    /** With these, Helm waits for the release's objects before it starts the rollout job. That must not block new members. */
    static final String WAIT = " --wait --wait-for-jobs";

    private static final String UPGRADE = "helm upgrade jangada chart.tgz --reuse-values ";
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final Namespace namespace;
    private final Kubelet kubelet;
    private final Repeated syncs;
    private final List<Integer> ports = FreePorts.reserve(3);

    Installation(Namespace namespace) throws IOException {
        Files.copy(Built.file(".tgz"), namespace.folder().resolve("chart.tgz"));
        namespace.log("the pods' logs are in " + namespace.folder());
        this.namespace = namespace;
        this.kubelet = new Kubelet(namespace);
        this.syncs = new Repeated(Duration.ofMillis(250), kubelet::sync);
    }

    Kubelet kubelet() {
        return kubelet;
    }

    int clientPort() {
        return ports.getFirst();
    }

    /** The command that installs {@code chart} on free ports. */
    String installing(String chart) {
        return "helm install jangada " + chart + " " + values();
    }

    /** The flag for free ports and quick restarts. */
    String values() {
        return "--set ports.client=%d,ports.peer=%d,ports.metrics=%d,minReadySeconds=0 "
                .formatted(clientPort(), ports.get(1), ports.get(2));
    }

    void install(String flags) throws IOException, InterruptedException {
        namespace.run(installing("chart.tgz") + flags + WAIT);
    }

    void upgrade(String flags) throws IOException, InterruptedException {
        upgrade(0, flags);
    }

    String upgrade(int exitCode, String flags) throws IOException, InterruptedException {
        return namespace.run(exitCode, UPGRADE + flags);
    }

    /** Stops Helm as soon as it has made the rollout job. The job goes on, and Helm counts the upgrade as failed. */
    void beginUpgrade(String flags) throws Exception {
        List<String> earlier = List.of("", rolloutJob());
        try (LoggedProcess helm = namespace.start(UPGRADE + flags)) {
            await("a new rollout job", () -> !helm.isAlive() || !earlier.contains(rolloutJob()));
            assertThat(rolloutJob()).as(helm::logged).isNotIn(earlier);
            assertThat(helm.stop()).as(helm::logged).isIn(0, 1);
        }
    }

    void loseVolume(String pod) throws IOException, InterruptedException {
        kubelet.kill(pod);
        namespace.run("kubectl delete pvc data-" + pod + " --wait=false");
        namespace.run("kubectl delete pod " + pod);
    }

    /** Waits until the rollout has ended, and the release has just {@code count} members and volumes. Each must run the image {@code tag}. */
    void awaitMembers(int count, String tag) throws Exception {
        await("the end of the rollout", () -> rolloutLog().endsWith("done\n"));
        await(count + " members and volumes", () -> kubelet.up().size() == count
                && namespace
                        .get("persistentvolumeclaims?labelSelector=app.kubernetes.io/name=jangada")
                        .path("items").size() == count);
        assertThat(kubelet.up().values()).extracting(member -> member.spec().path("image").asText())
                .containsOnly("jangada:" + tag);
    }

    /** Waits until the job of the last upgrade has logged {@code text}. */
    void awaitRollout(String text) throws Exception {
        await(text, () -> rolloutLog().contains(text));
    }

    private String rolloutLog() throws IOException, InterruptedException {
        StringBuilder text = new StringBuilder();
        for (JsonNode pod : rolloutPods().toList()) {
            Path log = namespace.folder().resolve(pod.at("/metadata/name").asText() + ".log");
            text.append(Files.exists(log) ? Files.readString(log) : "");
        }
        return text.toString();
    }

    /* The pod of the job before may still exist. */
    private Stream<JsonNode> rolloutPods() throws IOException, InterruptedException {
        return namespace.get("pods?labelSelector=controller-uid=" + rolloutJob()).path("items")
                .valueStream();
    }

    /** The job's UID; empty if there is none. */
    private String rolloutJob() throws IOException, InterruptedException {
        return namespace.plane().call("GET",
                "/apis/batch/v1/namespaces/" + namespace.name()
                        + "/jobs?labelSelector=app.kubernetes.io/name=jangada-rollout",
                Map.of()).at("/items/0/metadata/uid").asText();
    }

    void await(String what, Callable<Boolean> condition) throws Exception {
        Instant end = Instant.now().plus(PATIENCE);
        while (!condition.call()) {
            syncs.check();
            if (Instant.now().isAfter(end)) {
                throw new AssertionError("waited in vain for " + what + "\n"
                        + namespace.run("kubectl get pods,pvc,jobs") + rolloutLog());
            }
            TimeUnit.MILLISECONDS.sleep(250);
        }
    }

    @Override
    public void close() {
        try (kubelet) {
            syncs.close();
        }
    }
}
