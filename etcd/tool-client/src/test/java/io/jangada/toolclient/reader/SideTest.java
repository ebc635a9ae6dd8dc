// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.AuthenticateResponse;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.toolclient.connection.Connecting;
import io.jangada.toolclient.connection.Credentials;
import io.jangada.toolclient.connection.EtcdClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SideTest {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token",
            Metadata.ASCII_STRING_MARSHALLER);

    private final AtomicLong seconds = new AtomicLong();
    private final AtomicReference<String> lastToken = new AtomicReference<>("");

    @Test
    void noCallHasATokenThatIsOverAMinuteOld() throws IOException {
        Server member = member();
        try (EtcdClient client = new EtcdClient(List.of("127.0.0.1:" + member.getPort()),
                Connecting.plain(60_000), new Credentials("root", "secret", ""))) {
            Side side = new Side("target", client, () -> TimeUnit.SECONDS.toNanos(seconds.get()));
            side.connect();

            assertThat(LongStream.of(0, 60, 61, 121, 900).mapToObj(now -> {
                seconds.set(now);
                MaintenanceGrpc.newBlockingStub(side.channel())
                        .status(StatusRequest.getDefaultInstance());
                return lastToken.get();
            })).containsExactly("0", "0", "61", "61", "900");
        } finally {
            member.shutdownNow();
        }
    }

    /* Each of its tokens is the time of the log-in. */
    private Server member() throws IOException {
        return NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new AuthGrpc.AuthImplBase() {
                    @Override
                    public void authenticate(AuthenticateRequest request,
                            StreamObserver<AuthenticateResponse> out) {
                        out.onNext(AuthenticateResponse.newBuilder().setToken(seconds.toString())
                                .build());
                        out.onCompleted();
                    }
                }).addService(new MaintenanceGrpc.MaintenanceImplBase() {
                    @Override
                    public void status(StatusRequest request, StreamObserver<StatusResponse> out) {
                        out.onNext(StatusResponse.getDefaultInstance());
                        out.onCompleted();
                    }
                }).intercept(new ServerInterceptor() {
                    @Override
                    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call,
                            Metadata headers, ServerCallHandler<Q, A> next) {
                        lastToken.set(String.valueOf(headers.get(TOKEN)));
                        return next.startCall(call, headers);
                    }
                }).build().start();
    }
}
