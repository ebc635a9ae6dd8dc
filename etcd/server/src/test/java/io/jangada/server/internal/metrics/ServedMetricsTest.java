// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.KVGrpc.KVBlockingStub;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.WatchCancelRequest;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.harness.FreePorts;
import io.jangada.server.OneMember;
import io.jangada.server.RawHttp2;
import io.jangada.server.config.ConsoleMode;
import io.jangada.server.config.HttpConfig;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a member counts what it does. */
@Tag("slow")
class ServedMetricsTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final String FSYNCS = "etcd_disk_wal_fsync_duration_seconds_count ";
    private static final String WATCH = "grpc_method=\"Watch\",grpc_service=\"etcdserverpb.Watch\","
            + "grpc_type=\"bidi_stream\"}";
    private static final String WATCHES = "grpc_server_started_total{" + WATCH;

    @Test
    void watchOfADisconnectedClientCountsAsCanceled(@TempDir Path folder) throws Exception {
        try (var member = OneMember.start(folder)) {
            assertThat(served(member)).as("before the first call").contains(WATCHES + " 0\n",
                    ended("Canceled") + " 0\n", ended("Unavailable") + " 0\n");
            try (RawHttp2 client = new RawHttp2(
                    member.server().clientAddresses().get(0).getPort(), 65_535)) {
                client.send(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1,
                        RawHttp2.headers("etcdserverpb.Watch/Watch"));
                served(member, now -> figure(now, WATCHES) == 1);
            }
            String metrics = served(member, now -> figure(now, ended("Canceled"))
                    + figure(now, ended("Unavailable")) == 1);
            assertThat(figure(metrics, ended("Canceled"))).isEqualTo(1);
        }
    }

    private static String ended(String code) {
        return "grpc_server_handled_total{grpc_code=\"" + code + "\"," + WATCH;
    }

    @Test
    void extensiveMetricsMeasureCalls(@TempDir Path folder) throws Exception {
        try (var member = OneMember.start(OneMember.config(folder).http(new HttpConfig(List.of(),
                List.of(), Set.of("*"), Set.of("*"), true, true, ConsoleMode.READ_ONLY)).build())) {
            put(member);
            String name = "grpc_server_handling_seconds_bucket{grpc_method=\"Put\","
                    + "grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\",le=";
            String metrics = served(member, now -> figure(now, name + "\"+Inf\"}") == 1);
            assertThat(metrics).contains(name + "\"0.005\"}", name + "\"10\"}");
        }
    }

    @Test
    void syncsOfTheLogAreCounted(@TempDir Path folder) throws Exception {
        try (var member = OneMember.start(folder)) {
            long before = forces(served(member));
            put(member);
            assertThat(forces(served(member))).isGreaterThan(before);
        }
    }

    @Test
    void operationsOfTheStoreAreCounted(@TempDir Path folder) throws Exception {
        try (var member = OneMember.start(folder)) {
            double written = figure(served(member),
                    "etcd_disk_backend_commit_duration_seconds_count");
            put(member);
            put(member);
            KVBlockingStub kv = KVGrpc.newBlockingStub(member.channel());
            answered(kv.range(RangeRequest.newBuilder().setKey(KEY).build()));
            answered(kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(KEY).build()));
            answered(LeaseGrpc.newBlockingStub(member.channel())
                    .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()));
            answered(kv.compact(CompactionRequest.newBuilder().setRevision(3).setPhysical(true)
                    .build()));
            String metrics = served(member,
                    now -> figure(now, "etcd_debugging_mvcc_db_compaction_last") > 0);
            assertThat(figure(metrics, "etcd_mvcc_put_total")).isEqualTo(2);
            assertThat(figure(metrics, "etcd_debugging_mvcc_total_put_size_in_bytes"))
                    .isEqualTo(2);
            assertThat(figure(metrics, "etcd_mvcc_delete_total")).isEqualTo(1);
            assertThat(figure(metrics, "etcd_debugging_mvcc_db_compaction_keys_total"))
                    .isEqualTo(1);
            assertThat(figure(metrics, "etcd_debugging_lease_ttl_total_sum")).isEqualTo(600);
            assertThat(figure(metrics, "etcd_server_apply_duration_seconds_count{op=\"Put\","
                    + "success=\"true\",version=\"v3\"}")).isEqualTo(2);
            assertThat(figure(metrics, "etcd_server_request_duration_seconds_count{"
                    + "success=\"true\",type=\"Put\"}")).isEqualTo(2);
            assertThat(figure(metrics, "etcd_disk_wal_write_bytes_total")).isPositive();
            assertThat(figure(metrics, "etcd_mvcc_range_total")).isEqualTo(1);
            assertThat(figure(metrics, "etcd_debugging_lease_granted_total")).isEqualTo(1);
            assertThat(figure(metrics, "etcd_disk_backend_commit_duration_seconds_count"))
                    .isGreaterThan(written);
            assertThat(figure(metrics,
                    "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count"))
                    .isEqualTo(1);
        }
    }

    /** The count includes keys from before the start. */
    @Test
    void keysAreCounted(@TempDir Path folder) throws Exception {
        String name = "etcd_debugging_mvcc_keys_total";
        try (var member = OneMember.start(folder)) {
            put(member);
            put(member);
        }
        try (var member = OneMember.start(folder)) {
            served(member, now -> figure(now, name) == 1);
            KVBlockingStub kv = KVGrpc.newBlockingStub(member.channel());
            answered(kv.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("other"))
                    .build()));
            assertThat(figure(served(member), name)).isEqualTo(2);
            answered(kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(KEY).build()));
            assertThat(figure(served(member), name)).isEqualTo(1);
        }
    }

    @Test
    void watchersAndTheirEventsAreCounted(@TempDir Path folder) throws Exception {
        try (var member = OneMember.start(folder)) {
            put(member);
            assertThat(figure(served(member), "etcd_debugging_mvcc_watch_stream_total")).isZero();
            var told = new LinkedBlockingQueue<WatchResponse>();
            StreamObserver<WatchRequest> requests = WatchGrpc.newStub(member.channel())
                    .watch(collecting(told));
            for (int i = 0; i < 2; i++) {
                requests.onNext(WatchRequest.newBuilder().setCreateRequest(
                        WatchCreateRequest.newBuilder().setKey(KEY).setStartRevision(2)).build());
            }
            put(member);
            int events = 0;
            while (events < 4) {
                events += told.take()
                        .getEventsCount();
            }
            String metrics = served(member);
            assertThat(figure(metrics, "etcd_debugging_mvcc_watch_stream_total")).isEqualTo(1);
            assertThat(figure(metrics, "etcd_debugging_mvcc_watcher_total")).isEqualTo(2);
            requests.onNext(WatchRequest.newBuilder().setCancelRequest(
                    WatchCancelRequest.newBuilder().setWatchId(1)).build());
            WatchResponse last;
            do {
                last = told.take();
            } while (!last.getCanceled());
            metrics = served(member);
            assertThat(figure(metrics, "etcd_debugging_mvcc_watcher_total")).isEqualTo(1);
            assertThat(figure(metrics, "etcd_debugging_mvcc_slow_watcher_total")).isZero();
            assertThat(figure(metrics, "etcd_debugging_mvcc_events_total")).isEqualTo(4);
            assertThat(figure(metrics, "etcd_debugging_mvcc_pending_events_total")).isZero();
        }
    }

    @Test
    void failedMessagesToAnUnreachablePeerAreCounted(@TempDir Path folder) throws Exception {
        try (var member = OneMember.start(folder)) {
            long peer = ClusterGrpc.newBlockingStub(member.channel())
                    .memberAdd(MemberAddRequest.newBuilder()
                            .addPeerURLs("http://127.0.0.1:" + FreePorts.reserve(1).get(0))
                            .setIsLearner(true).build())
                    .getMember().getID();
            String failures = "etcd_network_peer_sent_failures_total{To=\""
                    + Long.toHexString(peer) + "\"}";
            assertThat(figure(served(member, now -> figure(now, failures) > 0), failures))
                    .isPositive();
        }
    }

    private static StreamObserver<WatchResponse> collecting(Queue<WatchResponse> told) {
        return new StreamObserver<>() {
            @Override
            public void onNext(WatchResponse response) {
                told.add(response);
            }

            @Override
            public void onError(Throwable ignored) {}

            @Override
            public void onCompleted() {}
        };
    }

    private static void answered(MessageLite response) {
        assertThat(response.isInitialized()).isTrue();
    }

    private static double figure(String metrics, String name) {
        return metrics.lines().filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
                .sum();
    }

    private static void put(OneMember member) {
        var _ = KVGrpc.newBlockingStub(member.channel())
                .put(PutRequest.newBuilder().setKey(KEY).build());
    }

    private static long forces(String metrics) {
        return metrics.lines().filter(line -> line.startsWith(FSYNCS))
                .mapToLong(line -> Long.parseLong(line.substring(FSYNCS.length()))).sum();
    }

    /** The metrics once {@code counted} holds for them, because the member may count a call after its answer. */
    private static String served(OneMember member, Predicate<String> counted) throws Exception {
        String metrics;
        do { // JUnit's time limit ends this.
            metrics = served(member);
        } while (!counted.test(metrics));
        return metrics;
    }

    private static String served(OneMember member) throws Exception {
        int port = member.server().clientAddresses().get(0).getPort();
        try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return client.send(HttpRequest
                    .newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics")).build(),
                    HttpResponse.BodyHandlers.ofString()).body();
        }
    }
}
