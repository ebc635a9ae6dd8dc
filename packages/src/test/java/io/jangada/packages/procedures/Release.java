// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.jangada.harness.LoggedProcess;
import io.jangada.network.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The release {@code jangada} in a namespace of its own, and its operator's commands. Closing it deletes the namespace. For one thread. */
final class Release implements AutoCloseable {
    static final String INSTALL = "helm install jangada ./chart --timeout 15m --values values.yaml ";
    static final String UPGRADE = "helm upgrade jangada ./chart --timeout 15m --reuse-values ";
    /** With these flags, Helm waits for the release's objects before it starts the rollout job. That must not block new members. */
    static final String WAIT = " --wait --wait-for-jobs";
    /** The client's default timeouts are too short for a busy machine. */
    static final String PATIENT = " --dial-timeout=2m --command-timeout=2m";
    static final String ROLLOUT = "app.kubernetes.io/name=jangada-rollout";

    private static final String SMALL_VALUES = """
            image: {repository: "%s", tag: a}
            minReadySeconds: 0
            javaOptions: %s
            resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 512Mi}}
            """.formatted(Nodes.image(), LoggedProcess.JAVA_OPTIONS);
    private static final String SAVE_LOGS = """
            kubectl get pods,pvc,jobs,events -o wide >objects.txt
            for pod in $(kubectl get pods -o name); do kubectl logs "$pod" >"${pod#*/}.log" || true; done
            """;

    private final Terminal terminal;
    private final Cluster cluster;

    Release(String namespace, Path folder, Client client) throws IOException {
        terminal = new Terminal(namespace, folder);
        if (!namespace.equals("default")) {
            terminal.run("kubectl create namespace " + namespace);
            terminal.run("kubectl label namespace " + namespace
                    + " pod-security.kubernetes.io/enforce=restricted");
        }
        terminal.run("cp -r '" + Path.of("helm/jangada").toAbsolutePath() + "' chart");
        Files.writeString(terminal.file("values.yaml"),
                SMALL_VALUES);
        cluster = new Cluster(terminal, client);
    }

    Terminal terminal() {
        return terminal;
    }

    Cluster cluster() {
        return cluster;
    }

    /** Creates the secret {@code tls}, for the members and their Service. */
    void createTlsSecret(TestAuthority authority) throws Exception {
        String domain = terminal.namespace() + ".svc.cluster.local";
        var tls = authority.mutual("members", "*.jangada-members." + domain, "jangada." + domain);
        terminal.run(
                "kubectl create secret generic tls '--from-file=tls.crt=%s,tls.key=%s,ca.crt=%s'"
                        .formatted(tls.certificateFile(), tls.keyFile(), authority.file()));
    }

    void install(String flags) throws IOException {
        terminal.run(INSTALL + flags);
    }

    void upgrade(String flags) throws IOException {
        terminal.run(UPGRADE + flags);
    }

    void uninstall() throws IOException {
        terminal.run("helm uninstall jangada --wait");
    }

    /** Runs a script that deletes the release, and installs a new cluster with all writes up to {@code revision}. Returns Helm's output. */
    String restore(int exitCode, String script, long revision) throws Exception {
        int install = script.indexOf("helm install");
        terminal.run(script.substring(0, install));
        cluster.expectRestoreTo(revision);
        return terminal.run(exitCode, script.substring(install));
    }

    /** Continues from the volume of pod 2, as the page says. */
    void continueFromTheLastVolume() throws Exception {
        String script = Page.block("restore.fromMember=2");
        int install = script.indexOf("helm install");
        terminal.run(script.substring(0, install));
        cluster.expectToContinueFrom("jangada-2");
        terminal.run(script.substring(install));
    }

    /** Stops Helm as soon as {@code command} has created the rollout job. The job continues, and Helm marks the revision as failed. */
    void begin(String command) throws Exception {
        List<String> earlier = List.of("", rolloutUid());
        try (LoggedProcess helm = terminal.start("exec " + command)) {
            terminal.await("a new rollout job",
                    () -> !helm.isAlive() || !earlier.contains(rolloutUid()));
            assertThat(rolloutUid()).as(helm::logged).isNotIn(earlier);
            assertThat(helm.stop()).as(helm::logged).isIn(0, 1);
        }
    }

    void awaitRollout() throws IOException {
        terminal.run("kubectl wait job/jangada-rollout --for=condition=complete --timeout=15m");
    }

    /** Waits until the newest rollout job has logged {@code text}, and returns that line. The pod of an earlier job may still exist. */
    String awaitRolloutLog(String text) throws Exception {
        return terminal.awaitLog("controller-uid=" + rolloutUid(), text);
    }

    /** Empty if there is no job. */
    private String rolloutUid() throws IOException, InterruptedException {
        return terminal.list("apis/batch/v1", "jobs", ROLLOUT).stream()
                .map(job -> job.at("/metadata/uid").asText())
                .findAny().orElse("");
    }

    /** Deletes the volume of an existing pod, as the page says. */
    void replaceVolume(int ordinal) throws IOException {
        terminal.run(
                "kubectl delete pvc data-jangada-%1$d --wait=false; kubectl delete pod jangada-%1$d"
                        .formatted(ordinal));
    }

    List<JsonNode> claims() throws IOException, InterruptedException {
        return terminal.list("api/v1", "persistentvolumeclaims", Pod.MEMBERS).stream()
                .filter(claim -> claim.at("/metadata/name").asText().startsWith("data-")).toList();
    }

    /** Ends a procedure: {@linkplain Cluster#check checks the cluster}, and that no pod crashed and no claim is left over. Then counts it. */
    void verify(String procedure, int members, String tag) throws Exception {
        int writeCount = cluster.check(new Wanted(members, tag));
        assertThat(cluster.pods()).allMatch(pod -> pod.restartCount() == 0, "never restarted");
        terminal.await(members + " claims", () -> claims().size() == members);
        report(procedure, writeCount);
    }

    void report(String procedure, int writeCount) throws IOException {
        terminal.log("PASSED with " + writeCount + " writes: " + procedure);
        Nodes.report(procedure, writeCount);
    }

    /* Terminal.run would not wait after the observer has failed. */
    @Override
    public void close() throws IOException {
        try (terminal; cluster) {
            terminal.start(SAVE_LOGS).awaitExit();
            terminal.start(terminal.namespace().equals("default")
                    ? "kubectl delete all,pvc,cm,pdb,sa,role,rolebinding -l app.kubernetes.io/instance=jangada"
                    : "kubectl delete namespace --wait=false " + terminal.namespace()).exits(0);
        }
    }
}
