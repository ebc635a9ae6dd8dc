// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import com.google.gson.JsonObject;
import io.jangada.toolclient.output.CommandFailure;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads and changes the objects of one release in Kubernetes. Names and labels are those of the chart's templates. Each call blocks.
 *
 * @param name of the release and its StatefulSet
 */
record ReleaseObjects(ApiServer api, String namespace, String name) {

    private static final String STATE = "ETCD_INITIAL_CLUSTER_STATE";
    private static final String RETIRED = "jangada-retired";
    /** The most members that the chart allows. */
    private static final int PODS_MAX = 7;
    private static final String PODS = "pods";
    private static final String CLAIMS = "persistentvolumeclaims";

    /** The release {@code name}, as a pod with {@code environment} sees it. {@code account} has the files of its service account. */
    static ReleaseObjects of(String name, Path account, Map<String, String> environment)
            throws IOException {
        String address = NetUtil.toSocketAddressString(
                variable("KUBERNETES_SERVICE_HOST", environment),
                Integer.parseInt(variable("KUBERNETES_SERVICE_PORT", environment)));
        return new ReleaseObjects(new ApiServer(address, account),
                Files.readString(account.resolve("namespace")).strip(), name);
    }

    private static String variable(String name, Map<String, String> environment) {
        return Optional.ofNullable(environment.get(name)).orElseThrow(
                () -> CommandFailure.error(name + " is not set: this command runs only in a pod"));
    }

    int replicas() throws IOException {
        return api.get(setPath()).number("spec", "replicas");
    }

    /**
     * The claims of the members' volumes, in order, as they were at one moment. A StatefulSet finds a claim by its name, and one that was
     * made by hand may have no labels. The namespace may have thousands of other claims, so each request asks for one name. Unlike a get,
     * a list can read at the version of an earlier list (Kubernetes API Concepts, "Semantics for get and list").
     */
    List<Release.Claim> claims() throws IOException {
        List<Release.Claim> claims = new ArrayList<>();
        String moment = "";
        for (int ordinal = 0; ordinal < PODS_MAX; ordinal++) {
            Fields found = api.get(
                    path(CLAIMS) + "?fieldSelector=" + encode("metadata.name=" + claimName(ordinal))
                            + moment);
            found.list("items").forEach(claim -> claims.add(claim(claim)));
            moment = "&resourceVersionMatch=Exact&resourceVersion="
                    + encode(found.text("metadata", "resourceVersion"));
        }
        return claims;
    }

    /** Before the installation, a release has no replicas. */
    Release look() throws IOException {
        if (api.lacks(setPath())) {
            return new Release(0, List.of(), List.of(), false, false);
        }
        Fields set = api.get(setPath());
        if (set.number("status", "observedGeneration") < set.number("metadata", "generation")) {
            throw new IOException(
                    "the Kubernetes controller has not processed the updated StatefulSet yet");
        }
        boolean isFounded = api.get(configPath()).has("data", STATE);
        boolean isShrinking = pods("jangada-shrink")
                .filter(pod -> !pod.has("metadata", "deletionTimestamp"))
                .anyMatch(
                        pod -> List.of("Pending", "Running").contains(pod.text("status", "phase")));
        List<Release.Claim> claims = claims();
        List<Release.Pod> pods = pods("jangada").filter(this::isMemberPod)
                .map(pod -> pod(pod, set)).toList();
        return new Release(set.number("spec", "replicas"), pods, claims, isFounded, isShrinking);
    }

    /** The continuous backup, whose Deployment has this name. */
    BackupCheck backup(String deployment) throws IOException {
        return new BackupCheck(
                api.get("/apis/apps/v1/namespaces/" + namespace + "/deployments/" + deployment),
                pods("jangada-continuous-backup")
                        .filter(pod -> !pod.has("metadata", "deletionTimestamp")).toList());
    }

    private static Release.Pod pod(Fields pod, Fields set) {
        Duration minReady = Duration.ofSeconds(set.number("spec", "minReadySeconds"));
        String revision = pod.text("metadata", "labels", "controller-revision-hash");
        return new Release.Pod(ordinal(pod), pod.text("metadata", "uid"),
                PodHealth.of(pod, minReady, Instant.now()),
                !revision.equals(set.text("status", "updateRevision")), PodHealth.report(pod));
    }

    private static Release.Claim claim(Fields claim) {
        return new Release.Claim(ordinal(claim), claim.text("metadata", "uid"),
                claim.has("metadata", "labels", RETIRED),
                claim.has("metadata", "deletionTimestamp"));
    }

    private static int ordinal(Fields object) {
        String numbered = object.text("metadata", "name");
        return Integer.parseInt(numbered.substring(numbered.lastIndexOf('-') + 1));
    }

    private boolean isMemberPod(Fields pod) {
        return IntStream.range(0, PODS_MAX).mapToObj(this::podName)
                .anyMatch(pod.text("metadata", "name")::equals);
    }

    private Stream<Fields> pods(String application) throws IOException {
        String labels = "app.kubernetes.io/instance=" + name + ",app.kubernetes.io/name="
                + application;
        return api.get(path(PODS) + "?labelSelector=" + encode(labels)).list("items").stream();
    }

    private static String encode(String parameter) {
        return URLEncoder.encode(parameter, StandardCharsets.UTF_8);
    }

    /** Helm leaves the new key alone, since the chart does not have it. */
    void markFounded() throws IOException {
        Fields config = api.get(configPath());
        config.at("data").json().getAsJsonObject().addProperty(STATE, "existing");
        api.send("PUT", configPath(), config.json());
    }

    void retire(Release.Claim claim) throws IOException {
        Fields stored = api.get(path(claim));
        if (!stored.has("metadata", "labels")) {
            stored.at("metadata").json().getAsJsonObject().add("labels", new JsonObject());
        }
        stored.at("metadata", "labels").json().getAsJsonObject().addProperty(RETIRED, "true");
        api.send("PUT", path(claim), stored.json());
    }

    void evict(Release.Pod pod) throws IOException {
        api.send("POST", path(pod) + "/eviction",
                Map.of("apiVersion", "policy/v1", "kind", "Eviction",
                        "metadata", Map.of("name", podName(pod.ordinal())), "deleteOptions",
                        only(pod.uid())));
    }

    void delete(Release.Pod pod) throws IOException {
        api.send("DELETE", path(pod), only(pod.uid()));
    }

    void delete(Release.Claim claim) throws IOException {
        api.send("DELETE", path(claim), only(claim.uid()));
    }

    /** Options that keep a deletion from hitting a later object of the same name. */
    private static Map<String, ?> only(String uid) {
        return Map.of("preconditions", Map.of("uid", uid));
    }

    private String podName(int ordinal) {
        return name + "-" + ordinal;
    }

    private String claimName(int ordinal) {
        return "data-" + podName(ordinal);
    }

    private String setPath() {
        return "/apis/apps/v1/namespaces/" + namespace + "/statefulsets/" + name;
    }

    private String configPath() {
        return path("configmaps") + "/" + name + "-members";
    }

    private String path(Release.Pod pod) {
        return path(PODS) + "/" + podName(pod.ordinal());
    }

    private String path(Release.Claim claim) {
        return path(CLAIMS) + "/" + claimName(claim.ordinal());
    }

    private String path(String resource) {
        return "/api/v1/namespaces/" + namespace + "/" + resource;
    }
}
