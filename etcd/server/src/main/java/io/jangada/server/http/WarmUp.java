// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.PutResponse;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.WriteTxn;
import io.jangada.mvcc.backend.MemoryBackend;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultEventLoopGroup;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalServerChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one put through JSON, gRPC and HTTP/2 into a store, before the member serves clients. The JVM initializes several hundred classes
 * on that path. Otherwise the first client would wait for them, and so would all other clients of its event loop.
 *
 * <p>The put uses a connection and a store in memory. It touches none of the member's ports, data or metrics.
 */
public final class WarmUp {
    private static final Logger LOGGER = LoggerFactory.getLogger(WarmUp.class);
    private static final String PUT = "{\"key\": \"a2V5\", \"value\": \"dmFsdWU=\"}";
    private static final long PATIENCE_SECONDS = 5;
    private static final long CACHE_BYTES = 4 << 10;

    private WarmUp() {}

    /** Blocks until the put is answered, or for five seconds. A failure only leaves the work to the first client. */
    public static void run() {
        try {
            put();
        } catch (IOException | StatusRuntimeException failed) {
            LOGGER.debug("the warm-up has failed", failed);
        }
    }

    /** Returns the JSON of the answer. */
    static String put() throws IOException {
        GatewayRoute route = Objects.requireNonNull(Gateway.route("/v3/kv/put"));
        PutRequest request = (PutRequest) route.parse(PUT);
        // Applications that embed a member may bring Netty 4.1, which has no successor of this class.
        @SuppressWarnings("deprecation")
        EventLoopGroup loop = new DefaultEventLoopGroup(1,
                new DefaultThreadFactory("warm-up", true));
        try {
            return route.print(call(request, loop));
        } finally {
            boolean ignored = loop.shutdownGracefully(0, PATIENCE_SECONDS, TimeUnit.SECONDS)
                    .awaitUninterruptibly(PATIENCE_SECONDS, TimeUnit.SECONDS);
        }
    }

    private static PutResponse call(PutRequest request, EventLoopGroup loop) throws IOException {
        // All members in a JVM share the names of these addresses.
        LocalAddress address = new LocalAddress(UUID.randomUUID().toString());
        // A connection in memory has no keep-alive, and Netty would warn of that.
        Server server = NettyServerBuilder.forAddress(address)
                .channelType(LocalServerChannel.class).bossEventLoopGroup(loop)
                .workerEventLoopGroup(loop).withChildOption(ChannelOption.SO_KEEPALIVE, null)
                .directExecutor().addService(new Puts()).build().start();
        ManagedChannel channel = NettyChannelBuilder.forAddress(address)
                .channelType(io.netty.channel.local.LocalChannel.class, LocalAddress.class)
                .eventLoopGroup(loop).withOption(ChannelOption.SO_KEEPALIVE, null).directExecutor()
                .usePlaintext().build();
        try {
            return KVGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS).put(request);
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    private static final class Puts extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> answer) {
            try (MvccStore store = MvccStore.open(new MemoryBackend(), CACHE_BYTES)) {
                ApplyBatch batch = store.beginBatch();
                WriteTxn txn = batch.begin();
                txn.put(request.getKey(), request.getValue(), 0);
                txn.commit();
                answer.onNext(PutResponse.newBuilder()
                        .setHeader(ResponseHeader.newBuilder().setRevision(batch.commit()))
                        .build());
            }
            answer.onCompleted();
        }
    }
}
