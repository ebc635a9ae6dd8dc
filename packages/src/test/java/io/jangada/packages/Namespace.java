// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A namespace of a {@link ControlPlane}, for one test.
 *
 * @param folder the working directory of its commands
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

    private List<String> words(String command) {
        return Stream.of(Stream.of("env", "-C", folder.toString(), "HOME=" + folder),
                Stream.of(command.split(" +", 0)),
                Stream.of(plane.configFlag(), "--namespace=" + name)).flatMap(part -> part)
                .toList();
    }

    private void log(String event) {
        System.out.println(Instant.now() + " " + name + ": " + event);
    }
}
