// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.api.mvcc.Event;
import io.jangada.server.config.AutoCompaction;
import io.jangada.server.config.CorruptionConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three real members with {@code --auto-compaction-mode=size}, whose quota holds ten values. */
@Tag("thorough")
@Tag("gate")
final class CompactionBySizeTest {
    private static final int VALUE_BYTES = 50_000;
    private static final int QUOTA_BYTES = 10 * VALUE_BYTES;
    private static final int WRITERS = 10;
    private static final int WRITES = 100 * QUOTA_BYTES / VALUE_BYTES;
    private static final ByteString ALL = ByteString.copyFromUtf8("\0");

    @Test
    void aHundredTimesTheQuotaIsWrittenAndWatchedOnAllMembers(@TempDir Path folder)
            throws Exception {
        try (ThreeMembers cluster = new ThreeMembers(folder, config -> config
                .quotaBackendBytes(QUOTA_BYTES).autoCompaction(new AutoCompaction.Size()));
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster.startAll(CorruptionConfig.DEFAULT);
            List<Watcher> watchers = new ArrayList<>();
            for (int member = 0; member < 3; member++) {
                watchers.add(Watcher.start(WatchGrpc.newStub(cluster.channel(member))));
            }
            WatchGrpc.newBlockingV2Stub(cluster.channel(0)).watch().write(allKeys()); // Nobody reads this one.

            List<Future<?>> writers = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                int writer = i;
                writers.add(threads.submit(() -> write(cluster, writer)));
            }

            for (Future<?> writer : writers) {
                writer.get();
            }
            for (Watcher watcher : watchers) {
                watcher.complete.get();
            }
            assertThat(OneMember.inside(cluster.server(0)).store().dbSizeBytes())
                    .isLessThan(4L * QUOTA_BYTES);
            assertThat(MaintenanceGrpc.newBlockingStub(cluster.channel(0))
                    .alarm(AlarmRequest.getDefaultInstance()).getAlarmsList()).isEmpty();
        }
    }

    private static void write(ThreeMembers cluster, int writer) {
        Random random = new Random(writer);
        byte[] value = new byte[VALUE_BYTES];
        for (int i = 0; i < WRITES / WRITERS; i++) {
            random.nextBytes(value);
            cluster.put(writer % 3, ByteString.copyFromUtf8("k" + random.nextInt(3)),
                    ByteString.copyFrom(value));
        }
    }

    private static WatchRequest allKeys() {
        return WatchRequest.newBuilder().setCreateRequest(
                WatchCreateRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setPrevKv(true))
                .build();
    }

    /** Fails at the first revision or previous value that is missing. */
    private static final class Watcher implements StreamObserver<WatchResponse> {
        private final CompletableFuture<Boolean> created = new CompletableFuture<>();
        private final CompletableFuture<Boolean> complete = new CompletableFuture<>();
        private long revision = 1;

        static Watcher start(WatchGrpc.WatchStub stub) throws Exception {
            Watcher watcher = new Watcher();
            stub.withWaitForReady().withMaxInboundMessageSize(Integer.MAX_VALUE).watch(watcher)
                    .onNext(allKeys());
            watcher.created.get();
            return watcher;
        }

        @Override
        public void onNext(WatchResponse response) {
            created.complete(true);
            if (response.getCanceled()) {
                onError(new AssertionError("cancelled after revision " + revision));
            }
            for (Event event : response.getEventsList()) {
                int previousBytes = event.getKv().getVersion() == 1 ? 0 : VALUE_BYTES;
                if (event.getKv().getModRevision() != ++revision
                        || event.getPrevKv().getValue().size() != previousBytes) {
                    onError(new AssertionError("revision " + revision + " is incomplete"));
                }
            }
            if (revision == 1 + WRITES) {
                complete.complete(true);
            }
        }

        @Override
        public void onError(Throwable failure) {
            created.completeExceptionally(failure);
            complete.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            onError(new AssertionError("the stream has ended"));
        }
    }
}
