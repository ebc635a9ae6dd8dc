// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.api.etcd.MemberListResponse;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.api.etcd.SnapshotRequest;
import io.jangada.api.etcd.SnapshotResponse;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.harness.Polling;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A member whose responses a test sets. */
final class ScriptedMember implements AutoCloseable {
    final CompletableFuture<Boolean> snapshotCancelled = new CompletableFuture<>();
    volatile Status read = Status.OK;
    volatile List<String> errors = List.of();
    volatile Consumer<StreamObserver<SnapshotResponse>> snapshot = _ -> {};
    volatile long revision;
    volatile long compactRevision;
    volatile long id;
    volatile boolean isProxy;
    volatile long leader = 1;
    volatile long term;
    volatile long index;
    /** The response to a read of any key at any revision. */
    volatile List<KeyValue> keys = List.of();
    final AtomicInteger keyReadCount = new AtomicInteger();
    volatile BiConsumer<WatchCreateRequest, StreamObserver<WatchResponse>> watch = (_,
            _) -> {};
    private final Server server;
    private final String endpoint;

    ScriptedMember(long firstId) throws IOException {
        id = firstId;
        server = NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new KVGrpc.KVImplBase() {
                    @Override
                    public void range(RangeRequest request, StreamObserver<RangeResponse> out) {
                        if (request.getRevision() > 0 && request.getRevision() < compactRevision) {
                            out.onError(Status.OUT_OF_RANGE.asException());
                        } else if (read.isOk() || request.getSerializable()) {
                            keyReadCount.addAndGet(request.getCountOnly() ? 0 : 1);
                            out.onNext(RangeResponse.newBuilder().addAllKvs(keys)
                                    .setCount(keys.size())
                                    .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                                    .build());
                            out.onCompleted();
                        } else {
                            out.onError(read.asException());
                        }
                    }
                }).addService(new MaintenanceGrpc.MaintenanceImplBase() {
                    @Override
                    public void status(StatusRequest request, StreamObserver<StatusResponse> out) {
                        out.onNext(StatusResponse.newBuilder().setLeader(leader).setRaftTerm(term)
                                .setRaftIndex(index).setRaftAppliedIndex(index).addAllErrors(errors)
                                .setHeader(ResponseHeader.newBuilder().setMemberId(id)).build());
                        out.onCompleted();
                    }

                    @Override
                    public void snapshot(SnapshotRequest request,
                            StreamObserver<SnapshotResponse> out) {
                        ((ServerCallStreamObserver<SnapshotResponse>) out)
                                .setOnCancelHandler(() -> snapshotCancelled.complete(true));
                        snapshot.accept(out);
                    }
                }).addService(new ClusterGrpc.ClusterImplBase() {
                    @Override
                    public void memberList(MemberListRequest request,
                            StreamObserver<MemberListResponse> out) {
                        out.onNext(MemberListResponse.newBuilder()
                                .addMembers(Member.newBuilder().setID(isProxy ? 0 : id)).build());
                        out.onCompleted();
                    }
                }).addService(new WatchGrpc.WatchImplBase() {
                    @Override
                    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> out) {
                        return new StreamObserver<>() {
                            @Override
                            public void onNext(WatchRequest request) {
                                watch.accept(request.getCreateRequest(), out);
                            }

                            @Override
                            public void onError(Throwable cancelled) {}

                            @Override
                            public void onCompleted() {}
                        };
                    }
                }).build().start();
        endpoint = "127.0.0.1:" + server.getPort();
    }

    String endpoint() {
        return endpoint;
    }

    @Override
    public void close() {
        server.shutdownNow();
        // A call that arrives during the shutdown would be cancelled instead of refused.
        Polling.until(() -> "the end of the scripted member", Polling.PATIENCE,
                server::isTerminated);
    }
}
