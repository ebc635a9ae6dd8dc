// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.jangada.harness.LoggedProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Starts the container of a pod as a process. Folders stand for its volumes, and a loopback address for its network. So their paths replace
 * the mount points in arguments and variables.
 */
record Container(Namespace namespace, JsonNode pod, String address) {

    /** The image with this tag has the {@link EarlierRelease}. All others have this build. */
    static final String RELEASED_TAG = "released";

    JsonNode spec() {
        return pod.at("/spec/containers/0");
    }

    boolean isMember() {
        return pod.at("/metadata/ownerReferences/0/kind").asText().equals("StatefulSet");
    }

    /** The URL of the port with this name. */
    String url(String port) {
        return "http://" + address + ":" + named(spec().path("ports"), port).path("containerPort");
    }

    Path log() {
        return namespace.folder().resolve(pod.at("/metadata/name").asText() + ".log");
    }

    /** Reads variables and secrets again at each start, as the kubelet does. */
    Process start() throws IOException, InterruptedException {
        Path bin = (spec().path("image").asText().endsWith(":" + RELEASED_TAG)
                ? EarlierRelease.dist()
                : Built.CLI.resolve("dist")).resolve("bin");
        Map<String, String> variables = variables();
        Map<String, String> local = new HashMap<>(
                Map.of("/usr/local/bin", bin.toString(), "0.0.0.0", address));
        variables.forEach((name, value) -> local.put("$(" + name + ")", value));
        for (JsonNode mount : spec().path("volumeMounts")) {
            local.put(mount.path("mountPath").asText(),
                    volume(named(pod.at("/spec/volumes"), mount.path("name").asText())).toString());
        }
        List<String> command = Stream.of("command", "args")
                .flatMap(part -> spec().path(part).valueStream())
                .map(word -> replace(word.asText(), local)).toList();
        var process = new LoggedProcess(log());
        Map<String, String> environment = process.environment();
        environment.clear();
        variables.forEach((name, value) -> environment.put(name, replace(value, local)));
        environment.put("PATH", bin + ":/usr/bin:/bin");
        environment.put("JANGADA_JAVA_OPTS",
                String.join(" ", namespace.javaOptions(), "-Djava.io.tmpdir=" + local.get("/tmp"),
                        "-XX:MaxRAM="
                                + spec().at("/resources/limits/memory").asText().replace("i", ""),
                        variables.getOrDefault("JANGADA_JAVA_OPTS", "")));
        return process.directory(Path.of(replace(spec().path("workingDir").asText("/tmp"), local)))
                .start(command, List.of()).process();
    }

    private static String replace(String text, Map<String, String> local) {
        return Pattern
                .compile(local.keySet().stream().map(Pattern::quote)
                        .collect(Collectors.joining("|")))
                .matcher(text).replaceAll(found -> Matcher
                        .quoteReplacement(requireNonNull(local.get(found.group()))));
    }

    private Map<String, String> variables() throws IOException, InterruptedException {
        Map<String, String> variables = new HashMap<>(Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1",
                "KUBERNETES_SERVICE_PORT", Integer.toString(namespace.plane().port())));
        for (JsonNode source : spec().path("envFrom")) {
            namespace.get("configmaps/" + source.at("/configMapRef/name").asText()).path("data")
                    .forEachEntry((name, value) -> variables.put(name, value.asText()));
        }
        for (JsonNode variable : spec().path("env")) {
            variables.put(variable.path("name").asText(), value(variable));
        }
        return variables;
    }

    private String value(JsonNode variable) throws IOException, InterruptedException {
        JsonNode from = variable.path("valueFrom");
        if (from.has("fieldRef")) {
            return pod.at("/" + from.at("/fieldRef/fieldPath").asText().replace('.', '/')).asText();
        }
        if (from.has("secretKeyRef")) {
            return new String(
                    secret(from.at("/secretKeyRef/name"))
                            .path(from.at("/secretKeyRef/key").asText()).binaryValue(),
                    StandardCharsets.UTF_8);
        }
        return variable.path("value").asText();
    }

    private Path volume(JsonNode volume) throws IOException, InterruptedException {
        if (volume.has("persistentVolumeClaim")) {
            return namespace.volume(volume.at("/persistentVolumeClaim/claimName").asText());
        }
        Path folder = Files.createTempDirectory(
                Files.createDirectories(namespace.folder().resolve("mounts")), "");
        if (volume.has("secret")) {
            for (var file : secret(volume.at("/secret/secretName")).properties()) {
                Files.write(folder.resolve(file.getKey()), file.getValue().binaryValue());
            }
        } else if (volume.has("projected")) {
            JsonNode token = namespace.call("POST",
                    "serviceaccounts/" + pod.at("/spec/serviceAccountName").asText() + "/token",
                    Map.of("spec", Map.of()));
            Files.writeString(folder.resolve("token"), token.at("/status/token").asText());
            Files.writeString(folder.resolve("namespace"), namespace.name());
            Files.copy(namespace.plane().authority().file(), folder.resolve("ca.crt"));
        }
        return folder;
    }

    private JsonNode secret(JsonNode name) throws IOException, InterruptedException {
        return namespace.get("secrets/" + name.asText()).path("data");
    }

    private static JsonNode named(JsonNode list, String name) {
        return list.valueStream().filter(item -> item.path("name").asText().equals(name)).findAny()
                .orElseThrow();
    }
}
