// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.opentelemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.RaftHost;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.opentelemetry.sdk.testing.exporter.InMemoryMetricReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostGaugesTest {
    @Test
    void gaugesCountTheGroupsUntilTheyAreClosed(@TempDir Path directory) throws IOException {
        InMemoryMetricReader reader = InMemoryMetricReader.create();
        var provider = SdkMeterProvider.builder().registerMetricReader(reader).build();
        try (var sdk = OpenTelemetrySdk.builder().setMeterProvider(provider).build();
                RaftHost host = RaftHost.builder(7, 1, directory)
                        .listen(Member.of(1, "127.0.0.1:0").addresses()).open()) {
            HostGauges gauges = new HostGauges(host, sdk);
            host.start(
                    GroupConfig.builder(1, GroupStart.JOIN, List.of(new Member(1, List.of())))
                            .build(),
                    new MemoryStateMachine<>(new TracedNodeTest.Echo()));

            assertThat(reader.collectAllMetrics())
                    .map(one -> one.getName() + "="
                            + one.getLongGaugeData().getPoints().iterator().next().getValue())
                    .hasSize(6).contains("jangada.groups.running=1", "jangada.groups.leading=0",
                            "jangada.groups.leaderless=1", "jangada.groups.failed=0");
            gauges.close();
            assertThat(reader.collectAllMetrics()).isEmpty();
        }
    }
}
