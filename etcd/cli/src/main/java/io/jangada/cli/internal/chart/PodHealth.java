// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import io.jangada.cli.print.StandardError;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;

/** Judges a member's pod by its status, and by the member's own answer. */
final class PodHealth {
    private static final String CONTAINER = "jangada";
    private static final Duration STUCK_AFTER = Duration.ofMinutes(1);
    private static final int PROBE_MILLIS = 5000;

    private PodHealth() {}

    /** Blocks while it asks the member. A pod is available once it has been ready for {@code minReady}. */
    static Release.Health of(Fields pod, Duration minReady, Instant now) {
        if (pod.has("metadata", "deletionTimestamp")) {
            return Release.Health.TERMINATING;
        }
        if (!isRunning(pod)) {
            return Release.Health.STOPPED;
        }
        Fields ready = pod.at("status", "conditions").item("type", "Ready");
        Instant since = ready.has("lastTransitionTime")
                ? Instant.parse(ready.text("lastTransitionTime"))
                : now;
        if (!ready.text("status").equals("True")) {
            return now.isBefore(since.plus(STUCK_AFTER))
                    ? Release.Health.UNREADY
                    : Release.Health.STUCK;
        }
        if (!answersReady(pod)) {
            return Release.Health.UNREADY;
        }
        return now.isBefore(since.plus(minReady)) ? Release.Health.READY : Release.Health.AVAILABLE;
    }

    /** Blocks while it asks the pod. */
    static PodReport report(Fields pod) {
        return isRunning(pod) && pod.has("status", "podIP")
                ? PodReport.ask(pod.text("metadata", "name"), pod.text("status", "podIP"),
                        metricsPort(pod))
                : new PodReport.Silent("its container is not running");
    }

    private static boolean isRunning(Fields pod) {
        return pod.at("status", "containerStatuses").item("name", CONTAINER).has("state",
                "running");
    }

    private static int metricsPort(Fields pod) {
        return pod.at("spec", "containers").item("name", CONTAINER).at("ports")
                .item("name", "metrics").number("containerPort");
    }

    /* The status lags. The pods of a dead node look ready for most of a minute (kube-controller-manager: --node-monitor-grace-period). */
    private static boolean answersReady(Fields pod) {
        URI readyz = URI
                .create("http://"
                        + NetUtil.toSocketAddressString(pod.text("status", "podIP"),
                                metricsPort(pod))
                        + "/readyz");
        try {
            var call = (HttpURLConnection) readyz.toURL().openConnection(Proxy.NO_PROXY);
            call.setConnectTimeout(PROBE_MILLIS);
            call.setReadTimeout(PROBE_MILLIS);
            call.getInputStream().close(); // Throws for a status of 400 or more.
            return true;
        } catch (IOException failed) {
            StandardError
                    .say("Kubernetes reports the pod as ready, but " + readyz + " failed: "
                            + failed.getMessage());
            return false;
        }
    }
}
