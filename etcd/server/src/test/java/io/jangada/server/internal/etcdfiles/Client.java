// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import java.util.concurrent.TimeUnit;

/** A connection to one member, whose calls have the token of the last login. For one thread. */
final class Client implements AutoCloseable {
    static final String ROOT = "root";
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token",
            Metadata.ASCII_STRING_MARSHALLER);

    private final ManagedChannel channel;
    private Metadata headers = new Metadata();

    Client(int port) {
        channel = NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().directExecutor()
                .build();
    }

    /** Whether the member accepts the password. If not, the following calls have no token. */
    boolean login(String user, String password) {
        headers = new Metadata();
        try {
            String token = auth().authenticate(
                    AuthenticateRequest.newBuilder().setName(user).setPassword(password).build())
                    .getToken();
            headers.put(TOKEN, token);
            return true;
        } catch (StatusRuntimeException refused) {
            if (!String.valueOf(refused.getStatus().getDescription()).contains("authentication")) {
                throw refused;
            }
            return false;
        }
    }

    KVGrpc.KVBlockingStub kv() {
        return prepared(KVGrpc.newBlockingStub(channel));
    }

    LeaseGrpc.LeaseBlockingStub leases() {
        return prepared(LeaseGrpc.newBlockingStub(channel));
    }

    AuthGrpc.AuthBlockingStub auth() {
        return prepared(AuthGrpc.newBlockingStub(channel));
    }

    ClusterGrpc.ClusterBlockingStub cluster() {
        return prepared(ClusterGrpc.newBlockingStub(channel));
    }

    MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
        return prepared(MaintenanceGrpc.newBlockingStub(channel));
    }

    private <S extends AbstractStub<S>> S prepared(S stub) {
        return stub.withDeadlineAfter(60, TimeUnit.SECONDS)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
