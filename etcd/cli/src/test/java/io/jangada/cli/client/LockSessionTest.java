// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrantResponse;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseKeepAliveResponse;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.LeaseRevokeResponse;
import io.jangada.toolclient.connection.EtcdClient;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a lock's session. There is no pause between the renewals. */
class LockSessionTest {
    private static final long TTL_SECONDS = 60;
    private static final long PATIENCE_MILLIS = 60_000;

    /** Renews the lease once, and fails on the next renewal. */
    private static final class Leases extends LeaseGrpc.LeaseImplBase {
        private final CompletableFuture<Long> revoked = new CompletableFuture<>();
        private final Status lost;

        Leases(Status lost) {
            this.lost = lost;
        }

        @Override
        public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> out) {
            out.onNext(LeaseGrantResponse.newBuilder().setID(7).build());
            out.onCompleted();
        }

        @Override
        public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
                StreamObserver<LeaseKeepAliveResponse> out) {
            return new StreamObserver<>() {
                private boolean renewed;

                @Override
                public void onNext(LeaseKeepAliveRequest request) {
                    if (renewed) {
                        out.onError(lost.asRuntimeException());
                    } else {
                        renewed = true;
                        out.onNext(LeaseKeepAliveResponse.newBuilder().setTTL(TTL_SECONDS)
                                .build());
                    }
                }

                @Override
                public void onError(Throwable canceled) {}

                @Override
                public void onCompleted() {}
            };
        }

        @Override
        public void leaseRevoke(LeaseRevokeRequest request,
                StreamObserver<LeaseRevokeResponse> out) {
            revoked.complete(request.getID());
            out.onNext(LeaseRevokeResponse.getDefaultInstance());
            out.onCompleted();
        }
    }

    /* The renewals then go to a member that accepts connections but never answers. */
    @ParameterizedTest
    @ValueSource(strings = {"UNAVAILABLE", "UNAUTHENTICATED"})
    void sessionEndsDuringTheSearchForAnotherMember(Status.Code code) throws Exception {
        Leases leases = new Leases(
                code.toStatus().withDescription("etcdserver: invalid auth token"));
        InetAddress here = InetAddress.getLoopbackAddress();
        Server member = NettyServerBuilder.forAddress(new InetSocketAddress(here, 0))
                .addService(leases).build().start();
        try (ServerSocket silent = new ServerSocket(0, 1, here);
                EtcdClient etcd = new EtcdClient(List.of("127.0.0.1:" + member.getPort(),
                        "127.0.0.1:" + silent.getLocalPort()), PATIENCE_MILLIS)) {
            silent.setSoTimeout(60_000);
            Socket asked;
            try (Session session = Session.open(etcd, TTL_SECONDS, _ -> {},
                    Duration.ofSeconds(60))) {
                assertThat(session.lease()).isEqualTo(7);
                asked = silent.accept();
            }
            assertThat(leases.revoked).isCompletedWithValue(7L);
            asked.close();
        } finally {
            member.shutdownNow();
        }
    }
}
