// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A pod with one container, as the API server shows it at one moment.
 *
 * @param address empty until the pod has one
 */
record Pod(String name, String uid, String address, String image, int restartCount, boolean isReady,
        boolean isTerminating) {

    /** The label of the members' pods and claims. */
    static final String MEMBERS = "app.kubernetes.io/name=jangada";

    static Pod of(JsonNode pod) {
        JsonNode container = pod.at("/status/containerStatuses/0");
        boolean isTerminating = pod.path("metadata").has("deletionTimestamp");
        return new Pod(pod.at("/metadata/name").asText(), pod.at("/metadata/uid").asText(),
                pod.at("/status/podIP").asText(), pod.at("/spec/containers/0/image").asText(),
                container.path("restartCount").asInt(),
                container.path("ready").asBoolean() && !isTerminating, isTerminating);
    }

    /** The names of the first {@code count} members. */
    static List<String> names(int count) {
        return IntStream.range(0, count).mapToObj(ordinal -> "jangada-" + ordinal).toList();
    }

    /** The label that only this member's pod has. */
    static String label(int ordinal) {
        return "statefulset.kubernetes.io/pod-name=jangada-" + ordinal;
    }
}
