// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.PutResponse;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.WriteTxn;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.server.internal.rpc.GatedRegistry;
import io.jangada.server.internal.transport.calls.Services;
import io.jangada.server.internal.transport.connections.Http2Server;
import io.jangada.server.internal.transport.connections.Pings;
import io.jangada.server.internal.transport.gateway.Gateway;
import io.jangada.server.internal.transport.gateway.GatewayRoute;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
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
    private static final int BYTES_MAX = 8 << 10;
    private static final long CACHE_BYTES = 4 << 10;

    private WarmUp() {}

    /** Runs the put on this thread. A failure only leaves the work to the first client. */
    public static void run() {
        try {
            put();
        } catch (IOException failed) {
            LOGGER.debug("the JVM warm-up failed, so the first client request may be slower",
                    failed);
        }
    }

    /** Returns the JSON of the answer. */
    static String put() throws IOException {
        GatewayRoute route = Objects.requireNonNull(Gateway.route("/v3/kv/put"));
        PutRequest request = (PutRequest) route.parse(PUT);
        return route.print(call(request));
    }

    private static PutResponse call(PutRequest request) throws IOException {
        ByteBuf answer = Unpooled.buffer();
        Http2ConnectionHandler codec = new Http2ConnectionHandlerBuilder().server(false)
                .frameListener(new Http2FrameAdapter() {
                    @Override
                    public int onDataRead(ChannelHandlerContext context, int stream, ByteBuf data,
                            int padding, boolean isLast) {
                        answer.writeBytes(data);
                        return 0;
                    }
                }).build();
        EmbeddedChannel client = new EmbeddedChannel(codec);
        EmbeddedChannel server = new EmbeddedChannel();
        try {
            server().addTo(server.pipeline());
            send(request, codec.encoder(), client.pipeline().context(codec));
            carry(client, server);
            carry(server, client);
            if (!answer.isReadable()) {
                throw new IOException("the warm-up put request received no response");
            }
            return PutResponse.parseFrom(answer.skipBytes(1 + Integer.BYTES).nioBuffer());
        } finally {
            client.finishAndReleaseAll();
            server.finishAndReleaseAll();
        }
    }

    private static Http2Server server() {
        GatedRegistry registry = new GatedRegistry();
        registry.open(List.of(new Puts().bindService()));
        var services = new Services(registry, Services.UNTRACED);
        Duration never = Duration.ZERO;
        return new Http2Server(1, BYTES_MAX, 0, never,
                codec -> new LongHeaders(codec, new HeaderMemory()),
                new Http2Server.Calls(services, BYTES_MAX, new Pings.Times(never, never, never)),
                null);
    }

    private static void send(PutRequest request, Http2ConnectionEncoder encoder,
            ChannelHandlerContext context) {
        Http2Headers headers = new DefaultHttp2Headers().method("POST").scheme("http")
                .path("/" + KVGrpc.getPutMethod().getFullMethodName())
                .set(HttpHeaderNames.CONTENT_TYPE, "application/grpc");
        ByteBuf message = Unpooled.buffer().writeByte(0).writeInt(request.getSerializedSize())
                .writeBytes(request.toByteArray());
        var _ = encoder.writeHeaders(context, 1, headers, 0, false,
                context.newPromise());
        var _ = encoder.writeData(context, 1, message, 0, true, context.newPromise());
    }

    private static void carry(EmbeddedChannel from, EmbeddedChannel to) {
        from.flush();
        while (!from.outboundMessages().isEmpty()) {
            to.writeInbound(from.<ByteBuf>readOutbound());
        }
    }

    private static final class Puts extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> answer) {
            try (MvccStore store = MvccStore.open(new MemoryBackend(), CACHE_BYTES)) {
                ApplyBatch batch = store.beginBatch();
                WriteTxn txn = batch.begin();
                txn.set(request.getKey(), request.getValue(), 0);
                txn.commit();
                answer.onNext(PutResponse.newBuilder()
                        .setHeader(ResponseHeader.newBuilder().setRevision(batch.commit()))
                        .build());
            }
            answer.onCompleted();
        }
    }
}
