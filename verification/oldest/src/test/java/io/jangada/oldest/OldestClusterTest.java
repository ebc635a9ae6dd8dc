// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.oldest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.DefragmentRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.server.config.ClientLimits;
import io.jangada.testkit.ClientCertificate;
import io.jangada.testkit.EtcdCluster;
import io.jangada.testkit.EtcdMember;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A member works with the oldest dependencies. That takes more than linkage: RocksDB's options are texts. */
class OldestClusterTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");
    private static final ByteString VALUE = ByteString.copyFromUtf8("value".repeat(1_000));
    private static final ClientLimits ALL_ARE_SLOW = new ClientLimits(100, 100, 1 << 20,
            Duration.ofMinutes(1), 0, 0, Map.of(),
            Duration.ofNanos(1));

    private final Logger logger = Logger.getLogger("io.jangada");
    private final List<String> logged = new CopyOnWriteArrayList<>();
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord line) {
            logged.add(line.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @AfterEach
    void stopListening() {
        logger.removeHandler(handler);
    }

    @Test
    void memberLogsSlowRequestsAndKeepsItsData() throws Exception {
        logger.addHandler(handler);
        try (EtcdCluster cluster = EtcdCluster.builder().mutualTls()
                .options(member -> member.warningApplyDuration(Duration.ofNanos(1))
                        .limits(ALL_ARE_SLOW))
                .start()) {
            EtcdMember member = cluster.leader();
            ManagedChannel channel = connect(cluster);
            var kv = KVGrpc.newBlockingStub(channel).withWaitForReady();
            var unusedFirst = kv.put(PutRequest.newBuilder().setKey(KEY).build());
            long revision = kv.put(PutRequest.newBuilder().setKey(KEY).setValue(VALUE).build())
                    .getHeader().getRevision();
            var unusedCompaction = kv.compact(
                    CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
            var unusedMerge = MaintenanceGrpc.newBlockingStub(channel)
                    .defragment(DefragmentRequest.getDefaultInstance());
            channel.shutdownNow();

            member.stop();
            member.start();
            cluster.awaitReady();

            channel = connect(cluster);
            assertThat(KVGrpc.newBlockingStub(channel)
                    .range(RangeRequest.newBuilder().setKey(KEY).build()).getKvs(0).getValue())
                    .isEqualTo(VALUE);
            channel.shutdownNow();
        }
        assertThat(logged).anyMatch(line -> line.startsWith("apply request took too long"))
                .anyMatch(line -> line.startsWith("request stats")
                        && line.contains("/etcdserverpb.KV/Put"));
    }

    private static ManagedChannel connect(EtcdCluster cluster) throws IOException {
        ClientCertificate files = cluster.clientCertificate();
        return Grpc.newChannelBuilder(cluster.endpoints().get(0).getAuthority(),
                TlsChannelCredentials.newBuilder().trustManager(files.caFile().toFile())
                        .keyManager(files.certificateFile().toFile(), files.keyFile().toFile())
                        .build())
                .build();
    }
}
