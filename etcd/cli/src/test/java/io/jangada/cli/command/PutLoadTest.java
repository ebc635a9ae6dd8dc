// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.PutResponse;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.toolclient.connection.EtcdClient;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PutLoadTest {
    /** A service that refuses one key. */
    private static final class Keys extends KVGrpc.KVImplBase {
        private final Queue<String> put = new ConcurrentLinkedQueue<>();

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> out) {
            String key = request.getKey().toStringUtf8();
            put.add(key);
            if (key.equals("3")) {
                out.onError(Status.INVALID_ARGUMENT.withDescription("etcdserver: no")
                        .asRuntimeException());
                return;
            }
            out.onNext(PutResponse.getDefaultInstance());
            out.onCompleted();
        }
    }

    @Test
    void eachKeyIsPutOnceByOneOfTheClients() throws Exception {
        Keys keys = new Keys();
        Server member = NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(keys).build().start();
        try (EtcdClient etcd = new EtcdClient(List.of("127.0.0.1:" + member.getPort()), 60_000)) {
            PutLoad.Result result = new PutLoad(2, 5, Double.MAX_VALUE).run(etcd,
                    number -> ByteString.copyFromUtf8(Long.toString(number)), ByteString.EMPTY);
            assertThat(keys.put).containsExactlyInAnyOrder("0", "1", "2", "3", "4");
            assertThat(result.seconds()).hasSize(5);
            assertThat(result.errors()).containsExactly(Map.entry("etcdserver: no", 1L));
        } finally {
            member.shutdownNow();
        }
    }

    /** A client without a connection or without a token must report that as an error. */
    @Tag("slow")
    @Test
    void clientWithoutConnectionOrTokenCountsAsAnError() throws Exception {
        Server member = NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new MaintenanceGrpc.MaintenanceImplBase() {
                    @Override
                    public void status(StatusRequest request, StreamObserver<StatusResponse> out) {
                        out.onError(Status.UNAVAILABLE.asRuntimeException());
                    }
                }).build().start();
        try (EtcdClient etcd = new EtcdClient(List.of("127.0.0.1:" + member.getPort(),
                "http://127.0.0.1:" + member.getPort()), 60_000)) {
            PutLoad.Result result = new PutLoad(2, 5, Double.MAX_VALUE).run(etcd,
                    _ -> ByteString.EMPTY, ByteString.EMPTY);
            assertThat(result.errors()).containsExactly(Map.entry("context deadline exceeded", 5L));
        } finally {
            member.shutdownNow();
        }
    }

    @Test
    void resultCoversAllPuts() {
        var result = new PutLoad.Result(List.of(1.0, 3.0), 4, Map.of());
        assertThat(result.perSecond()).isEqualTo(0.5);
        assertThat(result.slowestSeconds()).isEqualTo(3);
        assertThat(result.deviationSeconds()).isEqualTo(1);
    }
}
