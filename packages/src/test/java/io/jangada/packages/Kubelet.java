// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Stands in for the scheduler, the kubelets and the DNS of one namespace. Each pod has a node of its own. Thread-safe: one lock. */
final class Kubelet implements AutoCloseable {
    private final Namespace namespace;
    /** By name. */
    private final Map<String, Pod> pods = new TreeMap<>();
    private final Set<String> failedNodes = new HashSet<>();
    private int addressCount;

    Kubelet(Namespace namespace) {
        this.namespace = namespace;
    }

    /** Takes the next step for each pod. */
    synchronized void sync() throws IOException, InterruptedException {
        List<JsonNode> stored = namespace.get("pods").path("items").valueStream().toList();
        List<JsonNode> uids = stored.stream().map(pod -> pod.at("/metadata/uid")).toList();
        List<Pod> gone = pods.values().stream()
                .filter(pod -> !uids.contains(pod.container().pod().at("/metadata/uid"))).toList();
        gone.forEach(Pod::kill);
        pods.values().removeAll(gone);
        for (JsonNode pod : stored) {
            try {
                sync(pod.at("/metadata/name").asText(), pod);
            } catch (IOException refused) { // For example, the pod has just been deleted, or its claim does not exist yet.
                namespace.log(refused.toString());
            }
        }
        writeHosts();
    }

    private void sync(String name, JsonNode stored) throws IOException, InterruptedException {
        if (failedNodes.contains(name)) {
            return;
        }
        Pod known = pods.get(name);
        if (known != null) {
            known.sync(stored);
        } else if (stored.path("spec").has("nodeName")) {
            // As in Kubernetes, a new pod has a new address.
            String address = "127.0." + (1 + addressCount / 250) + "." + (1 + addressCount % 250);
            addressCount++;
            pods.put(name, new Pod(new Container(namespace, stored, address)));
        } else if (hasItsClaims(stored)) {
            namespace.call("POST", "pods/" + name + "/binding",
                    Map.of("metadata", Map.of("name", name), "target", Map.of("name", name)));
        }
    }

    private boolean hasItsClaims(JsonNode pod) throws IOException, InterruptedException {
        for (String claim : pod.path("spec").findValuesAsText("claimName")) {
            if (namespace.get("persistentvolumeclaims/" + claim).path("metadata")
                    .has("deletionTimestamp")) {
                return false;
            }
        }
        return true;
    }

    /* The clients' service leads to the last member that is up: the one that a rollout takes away first. */
    private void writeHosts() throws IOException {
        List<String> lines = new ArrayList<>();
        for (Pod pod : pods.values()) {
            JsonNode spec = pod.container().pod().path("spec");
            if (spec.has("subdomain")) {
                lines.add(pod.container().address() + " " + spec.path("hostname").asText() + "."
                        + spec.path("subdomain").asText() + "." + namespace.domain());
            }
        }
        up().values().stream().reduce((ignored, last) -> last)
                .ifPresent(last -> lines.add(last.address() + " jangada." + namespace.domain()));
        Files.move(Files.write(namespace.folder().resolve("hosts.next"), lines), namespace.hosts(),
                StandardCopyOption.ATOMIC_MOVE);
    }

    /** The members that {@linkplain Pod#isUp are up}, by name. */
    synchronized Map<String, Container> up() {
        Map<String, Container> up = new TreeMap<>();
        pods.forEach((name, pod) -> {
            if (pod.isUp()) {
                up.put(name, pod.container());
            }
        });
        return up;
    }

    /** Kills the processes of the pods whose names begin with {@code prefix}. They restart. */
    synchronized void kill(String prefix) {
        pods.entrySet().stream().filter(pod -> pod.getKey().startsWith(prefix))
                .forEach(pod -> pod.getValue().kill());
    }

    /** The pod dies, but its status stays as it was. A new pod of this name finds no node. */
    synchronized void failNode(String pod) {
        namespace.log("the node of " + pod + " fails");
        failedNodes.add(pod);
        kill(pod);
    }

    synchronized void repairNodes() {
        namespace.log("all nodes work");
        failedNodes.clear();
    }

    @Override
    public void close() {
        kill("");
    }
}
