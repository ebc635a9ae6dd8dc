// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.admission.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.PutResponse;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Calls through gRPC in this thread, at a member that has not caught up. */
class LazyAdmissionTest {
    private final CompletableFuture<Boolean> caughtUp = new CompletableFuture<>();
    private final AtomicInteger readers = new AtomicInteger();
    private final AtomicBoolean checksPermissions = new AtomicBoolean();
    private final AtomicInteger renewals = new AtomicInteger();
    private final Server server;
    private final ManagedChannel channel;

    private static final class Kv extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> out) {
            out.onNext(PutResponse.getDefaultInstance());
            out.onCompleted();
        }

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> out) {
            if (request.getCountOnly()) {
                throw new IllegalStateException("a fault of the service");
            }
            out.onNext(RangeResponse.getDefaultInstance());
            out.onCompleted();
        }
    }

    LazyAdmissionTest() throws IOException {
        var door = new FrontDoor(new MemberState() {
            @Override
            public CompletableFuture<?> read() {
                readers.incrementAndGet();
                return caughtUp;
            }

            @Override
            public boolean checksPermissions() {
                return checksPermissions.get();
            }
        }, new OpenStreams());
        String name = InProcessServerBuilder.generateName();
        server = InProcessServerBuilder.forName(name).directExecutor().addService(new Kv())
                .addService(ServerServiceDefinition.builder(LeaseGrpc.SERVICE_NAME)
                        .addMethod(LeaseGrpc.getLeaseKeepAliveMethod(), (call, headers) -> {
                            call.request(2);
                            return new ServerCall.Listener<>() {
                                @Override
                                public void onMessage(LeaseKeepAliveRequest renewal) {
                                    renewals.incrementAndGet();
                                }
                            };
                        }).build())
                .intercept(door::intercept).build().start();
        channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    @Test
    void aPutNeitherWaitsNorCountsAsAReader() {
        assertThat(KVGrpc.newFutureStub(channel).put(PutRequest.getDefaultInstance())).isDone();
        assertThat(readers).hasValue(0);
    }

    @Test
    void aRangeWaitsUntilTheMemberHasCaughtUp() throws Exception {
        Future<RangeResponse> answer = KVGrpc.newFutureStub(channel)
                .range(RangeRequest.getDefaultInstance());
        assertThat(answer).isNotDone();
        caughtUp.complete(true);
        assertThat(answer).isDone();
        assertThat(answer.get()).isEqualTo(RangeResponse.getDefaultInstance());
    }

    @Test
    void aCallEndsIfItsServiceThrowsAfterTheWait() {
        Future<RangeResponse> answer = KVGrpc.newFutureStub(channel)
                .range(RangeRequest.newBuilder().setCountOnly(true).build());
        caughtUp.complete(true);
        assertThat(answer).isDone();
        assertThatThrownBy(answer::get).hasMessageContaining("UNKNOWN");
    }

    @Test
    void aRenewalWaitsOnlyIfItNeedsAPermission() {
        var call = channel.newCall(LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(LeaseKeepAliveRequest.getDefaultInstance());
        checksPermissions.set(true);
        call.sendMessage(LeaseKeepAliveRequest.getDefaultInstance());
        assertThat(renewals).hasValue(1);

        caughtUp.complete(true);

        assertThat(renewals).hasValue(2);
    }
}
