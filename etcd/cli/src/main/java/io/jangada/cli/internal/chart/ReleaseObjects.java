// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import com.google.gson.JsonObject;
import io.jangada.remote.internal.output.CommandFailure;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    /** The chart has at most seven pods. */
    private static final String ORDINAL = "-[0-6]";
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
     * The claims of the members' volumes, in order. A StatefulSet finds a claim by its name, and one that was made by hand may have no labels.
     * One request gives them as they were at one moment.
     */
    List<Release.Claim> claims() throws IOException {
        return numbered(api.get(path(CLAIMS)).list("items").stream(), "data-" + name)
                .map(ReleaseObjects::claim)
                .sorted(Comparator.comparingInt(Release.Claim::ordinal)).toList();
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
        List<Release.Pod> pods = numbered(pods("jangada"), name).map(pod -> pod(pod, set)).toList();
        return new Release(set.number("spec", "replicas"), pods, claims, isFounded, isShrinking);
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

    private static Stream<Fields> numbered(Stream<Fields> objects, String prefix) {
        return objects
                .filter(object -> object.text("metadata", "name")
                        .matches(Pattern.quote(prefix) + ORDINAL));
    }

    private Stream<Fields> pods(String application) throws IOException {
        String labels = "app.kubernetes.io/instance=" + name + ",app.kubernetes.io/name="
                + application;
        return api
                .get(path(PODS) + "?labelSelector="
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
        if (!stored.has("metadata", "labels")) {
            stored.at("metadata").json().getAsJsonObject().add("labels", new JsonObject());
        }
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

    private String setPath() {
        return "/apis/apps/v1/namespaces/" + namespace + "/statefulsets/" + name;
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
