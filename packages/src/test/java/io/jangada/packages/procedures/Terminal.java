// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import com.fasterxml.jackson.databind.JsonNode;
import io.jangada.harness.FreePorts;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.Polling;
import io.jangada.packages.Http;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** An operator's shell, in which {@code helm} and {@code kubectl} use one namespace. For one thread, but any thread may read the API. */
final class Terminal implements AutoCloseable {
    private static final long PAUSE_MILLIS = 500;

    private final String namespace;
    private final Path folder;
    private final int proxyPort = FreePorts.reserve(1).getFirst();
    private final LoggedProcess proxy;
    private final List<Runnable> checks = new ArrayList<>();

    Terminal(String namespace, Path folder) throws IOException {
        this.namespace = namespace;
        this.folder = folder;
        Files.copy(Path.of(System.getenv("KUBECONFIG")), folder.resolve("kubeconfig"));
        log("if the test fails, its logs stay in " + folder);
        run("kubectl config set-context --current --namespace=" + namespace);
        proxy = start("kubectl proxy --port=" + proxyPort).says("Starting to serve");
    }

    String namespace() {
        return namespace;
    }

    /** A file in the working directory. */
    Path file(String name) {
        return folder.resolve(name);
    }

    /** Runs a script that must succeed, and returns its output and errors. */
    String run(String script) throws IOException {
        return run(0, script);
    }

    String run(int exitCode, String script) throws IOException {
        try (LoggedProcess process = start(script)) {
            Polling.until(() -> script + "\n" + process.output(), Polling.PATIENCE.multipliedBy(2),
                    () -> {
                        checks.forEach(Runnable::run);
                        return !process.isAlive();
                    });
            return process.exits(exitCode);
        }
    }

    /** Starts a script, and does not wait. */
    LoggedProcess start(String script) throws IOException {
        log("$ " + script.strip());
        var process = LoggedProcess.atFullSpeed(Files.createTempFile(folder, "command", ".log"));
        process.environment().put("HOME", folder.toString());
        process.environment().put("KUBECONFIG", file("kubeconfig").toString());
        return process.directory(folder).start(List.of("bash", "-ec", script), List.of());
    }

    /** Runs {@code check} during all further waits, so that its failure ends them. */
    void checkWhileWaiting(Runnable check) {
        checks.add(check);
    }

    /** Waits until {@code condition} holds. Retries it after an {@link IOException}. */
    void await(String what, Callable<Boolean> condition) throws Exception {
        Instant end = Instant.now().plus(Polling.PATIENCE);
        String lastError = "none";
        while (Instant.now().isBefore(end)) {
            checks.forEach(Runnable::run);
            try {
                if (condition.call()) {
                    return;
                }
            } catch (IOException failed) {
                lastError = failed.toString();
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
        throw new AssertionError("timed out waiting for " + what + "; last error: " + lastError);
    }

    /** The objects with {@code label}. {@code api} is a path such as {@code apis/batch/v1}. */
    List<JsonNode> list(String api, String resource, String label)
            throws IOException, InterruptedException {
        return Http.call("GET", url(api, resource + "?labelSelector=" + label), Map.of())
                .path("items").valueStream().toList();
    }

    List<Pod> pods(String label) throws IOException, InterruptedException {
        return list("api/v1", "pods", label).stream().map(Pod::of).toList();
    }

    /** Waits until a pod with {@code label} has logged {@code text}, and returns that line. */
    String awaitLog(String label, String text) throws Exception {
        List<String> lines = new ArrayList<>();
        await("\"" + text + "\" from " + label, () -> {
            for (Pod pod : pods(label)) {
                Http.text(url("api/v1", "pods/" + pod.name() + "/log")).lines()
                        .filter(line -> line.contains(text)).forEach(lines::add);
                if (!lines.isEmpty()) {
                    log(pod.name() + " logs: " + lines.getFirst());
                    return true;
                }
            }
            return false;
        });
        return lines.getFirst();
    }

    private String url(String api, String path) {
        return "http://127.0.0.1:" + proxyPort + "/" + api + "/namespaces/" + namespace + "/"
                + path;
    }

    void log(String event) {
        System.out.printf("%tT %s: %s%n", System.currentTimeMillis(), namespace, event);
    }

    @Override
    public void close() {
        proxy.close();
    }
}
