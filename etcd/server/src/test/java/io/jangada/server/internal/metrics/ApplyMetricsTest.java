// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RequestHeader;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Command;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.error.EtcdError;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApplyMetricsTest {
    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final ApplyMetrics metrics = new ApplyMetrics(registry,
            Counter.builder().name("slow").build());

    private static Command command(InternalRaftRequest.Builder request) {
        RequestHeader header = RequestHeader.newBuilder().setUsername("u".repeat(200)).build();
        return new Command(1, 1, Bytes.wrap(request.setHeader(header).build().toByteArray()));
    }

    /** The header names the caller. In the message, the fields for authentication come after the header. */
    @Test
    void entryIsLabeledByItsRequestAndNotByItsHeader() {
        ApplyResult refused = new ApplyResult.Rejected(EtcdError.PERMISSION_DENIED);
        metrics.applied(List.of(
                command(InternalRaftRequest.newBuilder().setPut(PutRequest.getDefaultInstance())),
                command(InternalRaftRequest.newBuilder()
                        .setAuthUserAdd(AuthUserAddRequest.getDefaultInstance())),
                command(InternalRaftRequest.newBuilder())), List.of(refused, refused, refused), 3);
        var times = registry.scrape(name -> name.equals("etcd_server_apply_duration_seconds"));
        assertThat(((HistogramSnapshot) times.get(0)).getDataPoints())
                .extracting(point -> point.getLabels().get("op"))
                .containsExactlyInAnyOrder("Put", "AuthUserAdd");
    }
}
