// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import com.fasterxml.jackson.databind.JsonNode;
import io.jangada.harness.LoggedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A namespace of a {@link ControlPlane}, for one test.
 *
 * @param folder has its volumes and the logs of its pods
 */
record Namespace(ControlPlane plane, String name, Path folder) {

    /** Creates one that admits only pods of the strictest Pod Security Standard. */
    static Namespace create(ControlPlane plane, String name, Path folder)
            throws IOException, InterruptedException {
        plane.call("POST", "/api/v1/namespaces", Map.of("metadata",
                Map.of("name", name, "labels",
                        Map.of("pod-security.kubernetes.io/enforce", "restricted"))));
        return new Namespace(plane, name, folder);
    }

    JsonNode get(String path) throws IOException, InterruptedException {
        return call("GET", path, Map.of());
    }

    /** {@code path} begins with a resource of the core API, as in {@code pods/jangada-0}. */
    JsonNode call(String method, String path, Map<String, ?> body)
            throws IOException, InterruptedException {
        return plane.call(method, "/api/v1/namespaces/" + name + "/" + path, body);
    }

    /** Runs a command of {@code helm} or {@code kubectl} that must succeed. Spaces separate its words. */
    String run(String command) throws IOException, InterruptedException {
        return run(0, command);
    }

    String run(int exitCode, String command) throws IOException, InterruptedException {
        log(command);
        return Programs.run(exitCode, words(command).toArray(String[]::new));
    }

    /** Starts such a command, and does not wait. */
    LoggedProcess start(String command) throws IOException {
        log(command);
        return new LoggedProcess(folder.resolve("started.log")).start(words(command), List.of());
    }

    private List<String> words(String command) {
        return Stream.of(Stream.of("env", "-C", folder.toString(), "HOME=" + folder),
                Stream.of(command.split(" +", 0)),
                Stream.of(plane.configFlag(), "--namespace=" + name)).flatMap(part -> part)
                .toList();
    }

    /** The folder that stands for the volume of {@code claim}. A new claim of the same name has another one. */
    Path volume(String claim) throws IOException, InterruptedException {
        JsonNode stored = get("persistentvolumeclaims/" + claim);
        return Files.createDirectories(
                folder.resolve(claim + "-" + stored.at("/metadata/uid").asText()));
    }

    /** The file that stands for the cluster's DNS. */
    Path hosts() {
        return folder.resolve("hosts");
    }

    String domain() {
        return name + ".svc.cluster.local";
    }

    /** For a JVM that looks up the names of this namespace. */
    String javaOptions() {
        return "-XX:TieredStopAtLevel=1 -Dsun.net.inetaddr.ttl=0 -Djdk.net.hosts.file=" + hosts();
    }

    void log(String event) {
        System.out.println(Instant.now() + " " + name + ": " + event);
    }
}
