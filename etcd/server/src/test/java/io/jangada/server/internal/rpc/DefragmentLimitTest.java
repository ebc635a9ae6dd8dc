// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.DefragmentRequest;
import io.jangada.api.etcd.DefragmentResponse;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.server.VirtualMember;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.etcdfiles.SnapshotStreams;
import io.jangada.server.internal.member.LocalMember;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Clients ask for defragmentations while the first one has not ended. */
class DefragmentLimitTest {
    private static final int WAITING_MAX = 16;

    private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

    @Test
    void defragmentationBeyondTheLimitIsRefused() throws Exception {
        MvccStore store = MvccStore.open(new MemoryBackend());
        LocalMember member = new VirtualMember().start(store,
                new Applier(store, List.of(), new ApplyObserver() {}));
        try (var backups = new SnapshotStreams(member)) {
            var service = new MaintenanceService(member, backups, _ -> Optional.empty());
            List<CompletableFuture<Status>> accepted = Stream.generate(() -> defragment(service))
                    .limit(1 + WAITING_MAX).toList();

            CompletableFuture<Status> surplus = defragment(service);
            mayEnd.complete(null);

            assertThat(surplus.join().getDescription()).isEqualTo("etcdserver: too many requests");
            assertThat(accepted).allMatch(call -> call.join().isOk());
        }
    }

    private CompletableFuture<Status> defragment(MaintenanceService service) {
        CompletableFuture<Status> status = new CompletableFuture<>();
        service.defragment(RequestContext.NONE, DefragmentRequest.getDefaultInstance(),
                new StreamObserver<>() {
                    @Override
                    public void onNext(DefragmentResponse response) {
                        mayEnd.join(); // Holds the thread that defragments.
                    }

                    @Override
                    public void onError(Throwable failure) {
                        status.complete(Status.fromThrowable(failure));
                    }

                    @Override
                    public void onCompleted() {
                        status.complete(Status.OK);
                    }
                });
        return status;
    }
}
