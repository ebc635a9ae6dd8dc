// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads and changes the objects of one release in Kubernetes. Names and labels are those of the chart's templates. Each call blocks.
 *
 * @param name of the release and its StatefulSet
 */
record ReleaseObjects(ApiServer api, String namespace, String name) {

    private static final String STATE = "ETCD_INITIAL_CLUSTER_STATE";
    private static final String RETIRED = "jangada-retired";
    private static final String PODS = "pods";
    private static final String CLAIMS = "persistentvolumeclaims";

    /** Before the installation, a release has no replicas. */
    Release look() throws IOException {
        String setPath = "/apis/apps/v1/namespaces/" + namespace + "/statefulsets/" + name;
        if (api.lacks(setPath)) {
            return new Release(0, List.of(), List.of(), false, false);
        }
        Fields set = api.get(setPath);
        if (set.number("status", "observedGeneration") < set.number("metadata", "generation")) {
            throw new IOException("the controller has not seen the new StatefulSet yet");
        }
        boolean isFounded = api.get(configPath()).has("data", STATE);
        boolean isShrinking = list(PODS, "jangada-shrink")
                .filter(pod -> !pod.has("metadata", "deletionTimestamp"))
                .anyMatch(
                        pod -> List.of("Pending", "Running").contains(pod.text("status", "phase")));
        List<Release.Claim> claims = numbered(CLAIMS, "data-" + name).map(ReleaseObjects::claim)
                .toList();
        List<Release.Pod> pods = numbered(PODS, name).map(pod -> pod(pod, set)).toList();
        return new Release(set.number("spec", "replicas"), pods, claims, isFounded, isShrinking);
    }

    private static Release.Pod pod(Fields pod, Fields set) {
        Duration minReady = Duration.ofSeconds(set.number("spec", "minReadySeconds"));
        String revision = pod.text("metadata", "labels", "controller-revision-hash");
        return new Release.Pod(ordinal(pod), pod.text("metadata", "uid"),
                PodHealth.of(pod, minReady, Instant.now()),
                !revision.equals(set.text("status", "updateRevision")));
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

    /* Other objects may have the members' labels too, such as a claim for backups. */
    private Stream<Fields> numbered(String resource, String prefix) throws IOException {
        return list(resource, "jangada")
                .filter(object -> object.text("metadata", "name")
                        .matches(Pattern.quote(prefix) + "-\\d{1,9}"));
    }

    private Stream<Fields> list(String resource, String application) throws IOException {
        String labels = "app.kubernetes.io/instance=" + name + ",app.kubernetes.io/name="
                + application;
        return api
                .get(path(resource) + "?labelSelector="
                        + URLEncoder.encode(labels, StandardCharsets.UTF_8))
                .list("items").stream();
    }

    /** Helm leaves the new key alone, since the chart does not have it. */
    void markFounded() throws IOException {
        Fields config = api.get(configPath());
        config.at("data").json().getAsJsonObject().addProperty(STATE, "existing");
        api.send("PUT", configPath(), config.json());
    }

    void retire(Release.Claim claim) throws IOException {
        Fields stored = api.get(path(claim));
        stored.at("metadata", "labels").json().getAsJsonObject().addProperty(RETIRED, "true");
        api.send("PUT", path(claim), stored.json());
    }

    void evict(Release.Pod pod) throws IOException {
        api.send("POST", path(pod) + "/eviction",
                Map.of("apiVersion", "policy/v1", "kind", "Eviction",
                        "metadata", Map.of("name", name + "-" + pod.ordinal()), "deleteOptions",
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

    private String configPath() {
        return path("configmaps") + "/" + name + "-members";
    }

    private String path(Release.Pod pod) {
        return path(PODS) + "/" + name + "-" + pod.ordinal();
    }

    private String path(Release.Claim claim) {
        return path(CLAIMS) + "/data-" + name + "-" + claim.ordinal();
    }

    private String path(String resource) {
        return "/api/v1/namespaces/" + namespace + "/" + resource;
    }
}
