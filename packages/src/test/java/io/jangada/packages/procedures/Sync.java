// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.yaml.snakeyaml.Yaml;

/**
 * Applies the chart in the order that Argo CD documents ("Sync Phases and Waves"). It renders the chart without access to the cluster, and
 * takes one wave after the other. In each, it applies the objects, replaces the hooks, and waits for them. It prunes nothing.
 */
record Sync(Release release) {
    private static final String PREFIX = "/metadata/annotations/argocd.argoproj.io~1";

    void run(Wanted wanted) throws IOException {
        begin(wanted);
        release.awaitRollout();
    }

    /** Does not wait for the last wave, which has the rollout job. */
    void begin(Wanted wanted) throws IOException {
        Terminal terminal = release.terminal();
        terminal.run("helm template jangada ./chart --values values.yaml " + wanted.flags()
                + " >synced.yaml");
        NavigableMap<Integer, List<JsonNode>> waves = new TreeMap<>();
        for (Object document : new Yaml().loadAll(Files.readString(terminal.file("synced.yaml")))) {
            JsonNode object = new ObjectMapper().valueToTree(document);
            waves.computeIfAbsent(object.at(PREFIX + "sync-wave").asInt(),
                    _ -> new ArrayList<>()).add(object);
        }
        for (var wave : waves.entrySet()) {
            kubectl("apply", wave.getValue(), "");
            kubectl("replace --force", wave.getValue(), "Sync");
            if (wave.getKey() < waves.lastKey()) {
                kubectl("wait --for=condition=complete --timeout=15m", wave.getValue(), "Sync");
            }
        }
    }

    /** Deletes the objects of the last sync. The claims stay. */
    void delete() throws IOException {
        release.terminal()
                .run("kubectl delete -f synced.yaml --ignore-not-found --cascade=foreground");
    }

    private void kubectl(String command, List<JsonNode> wave, String hook) throws IOException {
        List<String> objects = wave.stream()
                .filter(one -> one.at(PREFIX + "hook").asText().equals(hook))
                .map(JsonNode::toString).toList();
        if (!objects.isEmpty()) {
            Files.write(release.terminal().file("wave.json"), objects);
            release.terminal().run("kubectl " + command + " -f wave.json");
        }
    }
}
