// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.discovery;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.network.internal.JarCheck;
import io.jangada.server.config.RegistryConfig;
import io.jangada.server.internal.net.ClientContext;
import io.jangada.server.internal.net.HostLookup;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A blocking client of a registry, used by one thread. It uses one endpoint until that fails, and then the next one. Failed requests throw
 * a StatusRuntimeException; the client does not repeat them.
 */
final class RegistryClient implements AutoCloseable {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token",
            Metadata.ASCII_STRING_MARSHALLER);
    private static final String AUTH_IS_OFF = "etcdserver: authentication is not enabled";

    private final RegistryConfig config;
    private int endpoint;
    private @Nullable ManagedChannel connection;
    /** The connection. If there is a user, it adds the user's token. */
    private @Nullable Channel channel;

    /** The first result of a watch: a change, or the reason why the watch ended. gRPC's threads complete it. */
    private static final class Change implements StreamObserver<WatchResponse> {
        private final CompletableFuture<Optional<Status>> first = new CompletableFuture<>();

        @Override
        public void onNext(WatchResponse response) {
            if (response.getCanceled() && response.getCompactRevision() == 0) {
                first.complete(Optional.of(Status.PERMISSION_DENIED
                        .withDescription(response.getCancelReason())));
            } else if (response.getCanceled() || response.getEventsCount() > 0) {
                first.complete(Optional.empty());
            }
        }

        @Override
        public void onError(Throwable failed) {
            first.complete(Optional.of(Status.fromThrowable(failed)));
        }

        @Override
        public void onCompleted() {
            first.complete(Optional.of(
                    Status.UNAVAILABLE.withDescription("the discovery service closed the watch")));
        }

        Optional<Status> await() throws InterruptedException {
            try {
                return first.get();
            } catch (ExecutionException impossible) {
                throw new IllegalStateException(impossible);
            }
        }
    }

    /** A request on an open channel. */
    private interface Request<T> {
        T on(Channel channel);
    }

    RegistryClient(RegistryConfig config) {
        requireNetty();
        this.config = config;
    }

    /* gRPC's client may need a newer Netty than the server does. gRPC would report that as a failed call, and discovery would retry. */
    private static void requireNetty() {
        try {
            Class.forName("io.grpc.netty.GrpcHttp2ConnectionHandler");
        } catch (LinkageError _) {
            throw JarCheck.tooOld(ByteToMessageDecoder.class, "what gRPC's client needs",
                    "Netty 4.2.17", "io.netty:netty-bom");
        } catch (ClassNotFoundException _) {
            // The class is internal to gRPC, so a later version may lack it.
        }
    }

    /** The value of {@code key}, from a linearizable read. */
    Optional<ByteString> get(String key) throws DiscoveryException {
        RangeResponse found = ask(open -> inTime(KVGrpc.newBlockingStub(open))
                .range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build()));
        return found.getKvsCount() == 0
                ? Optional.empty()
                : Optional.of(found.getKvs(0).getValue());
    }

    /** All keys that begin with {@code prefix}, which ends with a slash. */
    RangeResponse getAll(String prefix) throws DiscoveryException {
        return ask(open -> inTime(KVGrpc.newBlockingStub(open))
                .range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(prefix))
                        .setRangeEnd(behind(prefix)).build()));
    }

    void put(String key, String value) throws DiscoveryException {
        var _ = ask(open -> inTime(KVGrpc.newBlockingStub(open))
                .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8(value)).build()));
    }

    /**
     * Waits for a change of keys with this prefix, from {@code revision} on. Also returns if that revision is compacted; the caller then
     * reads the keys again.
     */
    void awaitChange(String prefix, long revision)
            throws DiscoveryException, InterruptedException {
        Change change = new Change();
        StreamObserver<WatchRequest> requests = ask(
                open -> WatchGrpc.newStub(open).watch(change));
        requests.onNext(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix)).setRangeEnd(behind(prefix))
                .setStartRevision(revision)).build());
        Optional<Status> failure = change.await();
        if (failure.isPresent()) {
            throw failed(failure.get().asRuntimeException());
        }
        ((ClientCallStreamObserver<WatchRequest>) requests).cancel("seen", null);
    }

    private static ByteString behind(String prefix) {
        return ByteString.copyFromUtf8(prefix.substring(0, prefix.length() - 1) + (char) ('/' + 1));
    }

    private <T> T ask(Request<T> request) throws DiscoveryException {
        try {
            Channel open = channel;
            return request.on(open == null ? open() : open);
        } catch (StatusRuntimeException failed) {
            throw failed(failed);
        }
    }

    /* Switches to the next endpoint for the next request, unless the error is final. */
    private StatusRuntimeException failed(StatusRuntimeException failed)
            throws DiscoveryException {
        close();
        endpoint++;
        Code code = failed.getStatus().getCode();
        if (code == Code.PERMISSION_DENIED || code == Code.INVALID_ARGUMENT) {
            throw new DiscoveryException(
                    "discovery: the discovery service refused the request (check"
                            + " --discovery-user and its permissions): "
                            + failed.getStatus().getDescription(),
                    failed);
        }
        return failed;
    }

    private Channel open() {
        ManagedChannel made = connect(
                config.endpoints().get(endpoint % config.endpoints().size()));
        connection = made;
        Channel open = config.user().isEmpty() ? made : authenticated(made);
        channel = open;
        return open;
    }

    private ManagedChannel connect(String address) {
        RegistryConfig.Times times = config.times();
        int scheme = address.indexOf("://");
        NettyChannelBuilder builder = NettyChannelBuilder
                .forTarget(HostLookup
                        .target(scheme < 0 ? address : address.substring(scheme + 3)))
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS,
                        Math.clamp(times.dial().toMillis(), 1, Integer.MAX_VALUE))
                .keepAliveTime(times.keepalive().toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(times.keepaliveTimeout().toMillis(), TimeUnit.MILLISECONDS);
        boolean isEncrypted = address.startsWith("https://")
                || (scheme < 0 && config.tls().byDefault());
        return isEncrypted ? encrypted(builder).build() : builder.usePlaintext().build();
    }

    private NettyChannelBuilder encrypted(NettyChannelBuilder builder) {
        RegistryConfig.Tls tls = config.tls();
        try {
            return builder.sslContext(ClientContext.of(tls.authority(), tls.certificate(),
                    tls.key(), tls.takesEveryone()));
        } catch (IOException | IllegalArgumentException refused) {
            throw new IllegalArgumentException("--discovery-cacert, --discovery-cert or"
                    + " --discovery-key cannot be used: " + refused.getMessage(), refused);
        }
    }

    private Channel authenticated(Channel plain) {
        try {
            Metadata headers = new Metadata();
            headers.put(TOKEN,
                    inTime(AuthGrpc.newBlockingStub(plain))
                            .authenticate(AuthenticateRequest.newBuilder().setName(config.user())
                                    .setPassword(config.password()).build())
                            .getToken());
            return ClientInterceptors.intercept(plain,
                    MetadataUtils.newAttachHeadersInterceptor(headers));
        } catch (StatusRuntimeException refused) {
            if (AUTH_IS_OFF.equals(refused.getStatus().getDescription())) {
                return plain;
            }
            throw refused;
        }
    }

    private <S extends AbstractStub<S>> S inTime(S stub) {
        Duration all = config.times().dial().plus(config.times().request());
        return stub.withDeadlineAfter(all.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        ManagedChannel open = connection;
        connection = null;
        channel = null;
        if (open != null) {
            var _ = open.shutdownNow();
        }
    }
}
