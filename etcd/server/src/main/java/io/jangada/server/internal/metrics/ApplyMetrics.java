// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Command;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.apply.MachineTimes;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Measures how long requests take to be applied. It measures whole batches, and divides the time between their requests. Apply loop. */
final class ApplyMetrics implements MachineTimes<ApplyResult> {
    private static final long LEAST_NANOS = 100_000;

    private final Counter slow;
    private final DoublingHistogram times;
    /** 1 while a snapshot replaces the state. */
    private final Gauge restoring;
    /** The series for each type of request. The key is twice the number of the request's field, plus 1 for requests that succeeded. */
    private final Map<Integer, DoublingHistogram.Series> series = new HashMap<>();

    ApplyMetrics(PrometheusRegistry registry, Counter slow) {
        this.slow = slow;
        times = DoublingHistogram.seconds(registry, "etcd_server_apply_duration_seconds",
                "Time to apply a request. The duration of a batch is divided among its requests.",
                LEAST_NANOS, 20, "version",
                "op", "success");
        restoring = Gauge.builder()
                .name(ExpositionText.registered("etcd_server_snapshot_apply_in_progress_total"))
                .help("1 while installing a leader's snapshot.")
                .withoutExemplars().register(registry);
    }

    @Override
    public void slow() {
        slow.inc();
    }

    @Override
    public void applied(List<Command> batch, List<ApplyResult> results, long nanos) {
        long share = nanos / Math.max(1, results.size());
        int kind = 0;
        int count = 0;
        for (int i = 0; i < results.size(); i++) {
            int next = 2 * field(batch.get(i).data())
                    + (results.get(i) instanceof ApplyResult.Done ? 1 : 0);
            if (next != kind) {
                count(kind, share, count);
                kind = next;
                count = 0;
            }
            count++;
        }
        count(kind, share, count);
    }

    private void count(int kind, long nanos, int count) {
        if (kind > 1 && count > 0) {
            series.computeIfAbsent(kind, this::made).observe(nanos, count);
        }
    }

    private DoublingHistogram.Series made(int kind) {
        return times.of("v3", label(kind / 2), Boolean.toString(kind % 2 == 1));
    }

    /** The number of the request's first field after the header: it is the type of the request. 0 if there is none. */
    private static int field(Bytes request) {
        int first = firstField(request);
        if (first != InternalRaftRequest.HEADER_FIELD_NUMBER) {
            return first;
        }
        CodedInputStream in = CodedInputStream.newInstance(request.asByteBuffer());
        try {
            in.skipField(in.readTag());
            return WireFormat.getTagFieldNumber(in.readTag());
        } catch (IOException _) {
            return 0;
        }
    }

    /** The number of the first field, decoded from its tag, which has seven bits in each byte. */
    private static int firstField(Bytes request) {
        int tag = 0;
        for (int i = 0; i < Math.min(3, request.size()); i++) {
            tag |= (request.at(i) & 0x7f) << (7 * i);
            if (request.at(i) >= 0) {
                return tag >>> 3;
            }
        }
        return 0;
    }

    /** etcd's name for the request: {@code lease_grant} becomes {@code LeaseGrant}. */
    private static String label(int field) {
        FieldDescriptor found = InternalRaftRequest.getDescriptor().findFieldByNumber(field);
        if (found == null || found.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
            return "unknown";
        }
        String camel = found.getJsonName();
        return Character.toUpperCase(camel.charAt(0)) + camel.substring(1);
    }

    @Override
    public void restoring(boolean begins) {
        restoring.set(begins ? 1 : 0);
    }
}
