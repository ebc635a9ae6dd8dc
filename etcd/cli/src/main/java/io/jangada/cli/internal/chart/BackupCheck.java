// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import io.jangada.toolclient.reader.MemberMetrics;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;

/**
 * The last check of a rollout: the continuous backup works. Its pod is ready regardless, and a pod that never starts fires no alert.
 *
 * @param pods of the deployment, without the terminating ones
 */
record BackupCheck(Fields deployment, List<Fields> pods) {
    private static final int TIMEOUT_MILLIS = 5000;

    /** Done once the current pod has made a new moment restorable. Blocks while it asks that pod. */
    Step step() {
        boolean isUpdated = deployment.number("status", "observedGeneration") >= deployment
                .number("metadata", "generation")
                && deployment.number("status", "updatedReplicas") == deployment.number("status",
                        "replicas");
        Fields pod = pods.stream().filter(one -> one.text("status", "phase").equals("Running"))
                .findAny().orElse(null);
        if (!isUpdated || pod == null) {
            return new Step.Wait("the continuous backup has no running, up-to-date pod:"
                    + " check the events of deployment/" + name() + " and of its pod");
        }
        try {
            // Both times come from the clock of the pod's node.
            return restorable(pod).isAfter(Instant.parse(pod.text("status", "startTime")))
                    ? new Step.Done()
                    : new Step.Wait("the continuous backup has stored nothing restorable since its"
                            + " pod started: run kubectl logs deployment/" + name());
        } catch (IOException failed) {
            return new Step.Wait("cannot read the metrics of the continuous backup ("
                    + failed.getMessage() + "): run kubectl logs deployment/" + name()
                    + ", and check the network policies");
        }
    }

    private String name() {
        return deployment.text("metadata", "name");
    }

    private static Instant restorable(Fields pod) throws IOException {
        String address = NetUtil.toSocketAddressString(pod.text("status", "podIP"),
                pod.at("spec", "containers").item("name", "backup").at("ports")
                        .item("name", "metrics").number("containerPort"));
        URLConnection call = URI.create("http://" + address + "/metrics").toURL()
                .openConnection(Proxy.NO_PROXY);
        call.setConnectTimeout(TIMEOUT_MILLIS);
        call.setReadTimeout(TIMEOUT_MILLIS);
        try (InputStream in = call.getInputStream()) {
            return Instant.ofEpochSecond(
                    new MemberMetrics(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                            .sum("jangada_backup_restorable_timestamp_seconds").orElse(0.0)
                            .longValue());
        }
    }
}
