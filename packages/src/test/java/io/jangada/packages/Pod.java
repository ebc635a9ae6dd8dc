// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The life of one pod on its node: starts, probes, restarts and the stop. Guarded by the lock of its {@link Kubelet}. */
final class Pod {
    private static final Duration RESTART_PAUSE = Duration.ofSeconds(3);

    private final Container container;
    private Process process;
    private Instant startedAt = Instant.now();
    private Instant seenRunningAt = startedAt;
    private boolean isStopping;
    private boolean isReady;
    private boolean hasVoted;
    private Instant readinessChangedAt = startedAt;
    private CompletableFuture<Boolean> probe = CompletableFuture.completedFuture(false);
    private Instant probedAt = startedAt;
    private int failedProbeCount;
    private Map<String, ?> reported = Map.of();

    Pod(Container container) throws IOException, InterruptedException {
        this.container = container;
        this.process = container.start();
    }

    Container container() {
        return container;
    }

    /** Whether this is a member that has been ready since its start, and still runs. */
    boolean isUp() {
        return hasVoted && process.isAlive() && !isStopping;
    }

    /** Takes the next step for the pod that the API server shows as {@code stored}. */
    void sync(JsonNode stored) throws IOException, InterruptedException {
        if (stored.path("metadata").has("deletionTimestamp") && !isStopping) {
            isStopping = true;
            process.destroy();
        }
        boolean isRunning = process.isAlive();
        if (isRunning) {
            seenRunningAt = Instant.now();
            probe();
        } else {
            hasVoted = false;
            becomeReady(false);
        }
        String path = "pods/" + stored.at("/metadata/name").asText();
        Map<String, ?> uid = Map.of("uid", stored.at("/metadata/uid"));
        Map<String, ?> status = status(isRunning);
        if (!status.equals(reported)) {
            container.namespace().call("PATCH", path + "/status",
                    Map.of("metadata", uid, "status", status));
            reported = status;
        }
        if (!isRunning && isStopping) {
            container.namespace().call("DELETE", path,
                    Map.of("gracePeriodSeconds", 0, "preconditions", uid));
        } else if (!isRunning && restarts()
                && Instant.now().isAfter(seenRunningAt.plus(RESTART_PAUSE))) {
            process = container.start();
            startedAt = Instant.now();
            probe = CompletableFuture.completedFuture(false);
        }
    }

    /* A pod that is not ready is asked more often than its template says. That only shortens the tests. */
    private void probe() {
        JsonNode settings = container.spec().path("readinessProbe");
        if (settings.isMissingNode() || !probe.isDone()
                || (isReady && Instant.now()
                        .isBefore(probedAt.plusSeconds(settings.path("periodSeconds").asInt())))) {
            return;
        }
        failedProbeCount = probe.join() ? 0 : failedProbeCount + 1;
        becomeReady(failedProbeCount < (isReady ? settings.path("failureThreshold").asInt() : 1));
        hasVoted |= isReady && container.isMember();
        probedAt = Instant.now();
        probe = Http.probe(
                container.url(settings.at("/httpGet/port").asText())
                        + settings.at("/httpGet/path").asText(),
                Duration.ofSeconds(settings.path("timeoutSeconds").asInt()));
    }

    private void becomeReady(boolean value) {
        if (value != isReady) {
            isReady = value;
            readinessChangedAt = Instant.now();
            container.namespace().log(container.pod().at("/metadata/name").asText()
                    + (value ? " is ready" : " is not ready"));
        }
    }

    private boolean restarts() {
        String policy = container.pod().at("/spec/restartPolicy").asText();
        return !isStopping && (policy.equals("Always")
                || (policy.equals("OnFailure") && process.exitValue() != 0));
    }

    private Map<String, ?> status(boolean isRunning) {
        String phase = "Running";
        Map<String, ?> state = Map.of("running", Map.of("startedAt", startedAt.toString()));
        if (!isRunning && restarts()) {
            state = Map.of("waiting", Map.of("reason", "CrashLoopBackOff"));
        } else if (!isRunning) {
            phase = process.exitValue() == 0 ? "Succeeded" : "Failed";
            state = Map.of("terminated", Map.of("exitCode", process.exitValue()));
        }
        return Map.of("phase", phase, "podIP", container.address(),
                "conditions",
                List.of(Map.of("type", "Ready", "status", isReady ? "True" : "False",
                        "lastTransitionTime", readinessChangedAt.toString())),
                "containerStatuses", List.of(Map.of("name", container.spec().path("name"), "ready",
                        isReady, "state", state)));
    }

    void kill() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
