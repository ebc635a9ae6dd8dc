// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.api.internal.StandbyGrpc;
import io.jangada.harness.Polling;
import io.jangada.toolclient.connection.EtcdClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Forwards unary calls and watches to a member. A test acts between the member's response and its delivery, and may throw to lose the response. */
final class MeddlingProxy implements AutoCloseable {
    private final EtcdClient member;
    private final Consumer<Object> afterRequest;
    private final Server server;
    private volatile boolean dropsProgress;

    MeddlingProxy(String endpoint, Consumer<Object> afterRequest) throws IOException {
        this.afterRequest = afterRequest;
        member = new EtcdClient(List.of(endpoint), Polling.PATIENCE.toMillis());
        var builder = NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        for (var service : List.of(KVGrpc.getServiceDescriptor(),
                MaintenanceGrpc.getServiceDescriptor(), StandbyGrpc.getServiceDescriptor())) {
            var definition = ServerServiceDefinition.builder(service);
            service.getMethods().forEach(method -> forward(definition, method));
            builder.addService(definition.build());
        }
        builder.addService(new WatchGrpc.WatchImplBase() {
            @Override
            public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> out) {
                return filtered(WatchGrpc.newStub(member.channel()).watch(out));
            }
        });
        server = builder.permitKeepAliveTime(1, TimeUnit.SECONDS).build().start();
    }

    /** Drops progress requests, as etcd's gRPC proxy does. */
    void dropProgressRequests() {
        dropsProgress = true;
    }

    private StreamObserver<WatchRequest> filtered(StreamObserver<WatchRequest> requests) {
        return new StreamObserver<>() {
            @Override
            public void onNext(WatchRequest request) {
                if (!dropsProgress || !request.hasProgressRequest()) {
                    requests.onNext(request);
                }
            }

            @Override
            public void onError(Throwable thrown) {
                requests.onError(thrown);
            }

            @Override
            public void onCompleted() {
                requests.onCompleted();
            }
        };
    }

    private <Q, A> void forward(ServerServiceDefinition.Builder service,
            MethodDescriptor<Q, A> method) {
        service.addMethod(method, ServerCalls.asyncUnaryCall((request, out) -> {
            try {
                A response = ClientCalls.blockingUnaryCall(member.channel(), method,
                        CallOptions.DEFAULT, request);
                afterRequest.accept(request);
                out.onNext(response);
                out.onCompleted();
            } catch (StatusRuntimeException failed) {
                out.onError(failed);
            }
        }));
    }

    String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    @Override
    public void close() {
        server.shutdownNow();
        member.close();
    }
}
