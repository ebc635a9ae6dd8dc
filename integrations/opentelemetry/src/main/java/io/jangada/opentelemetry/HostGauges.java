// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.opentelemetry;

import io.jangada.raftnode.HostStatus;
import io.jangada.raftnode.RaftHost;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.BatchCallback;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.ObservableLongMeasurement;

/** Reports the {@link HostStatus} of a host as gauges, until you close it. Thread-safe. */
public final class HostGauges implements AutoCloseable {
    private final BatchCallback callback;

    /** Registers the gauges {@code jangada.groups.*}, with the attribute {@code jangada.member}. */
    public HostGauges(RaftHost host, OpenTelemetry openTelemetry) {
        Meter meter = openTelemetry.getMeter("io.jangada");
        Attributes member = Attributes.builder().put("jangada.member", host.memberId()).build();
        var running = gauge(meter, "running", "Groups that run on this host");
        var leading = gauge(meter, "leading", "Groups that this member leads");
        var leaderless = gauge(meter, "leaderless", "Groups in which this member knows no leader");
        var awake = gauge(meter, "awake", "Groups that tick");
        var abstaining = gauge(meter, "abstaining", "Groups in which this member may not vote yet");
        var failed = gauge(meter, "failed", "Groups that a failure has stopped");
        callback = meter.batchCallback(() -> {
            HostStatus status = host.status();
            running.record(status.groups(), member);
            leading.record(status.leaders(), member);
            leaderless.record(status.leaderless(), member);
            awake.record(status.awake(), member);
            abstaining.record(status.abstaining(), member);
            failed.record(status.failed(), member);
        }, running, leading, leaderless, awake, abstaining, failed);
    }

    private static ObservableLongMeasurement gauge(Meter meter, String state, String description) {
        return meter.gaugeBuilder("jangada.groups." + state).setDescription(description)
                .setUnit("{group}").ofLongs().buildObserver();
    }

    /** Ends the reports. The host stays open. */
    @Override
    public void close() {
        callback.close();
    }
}
