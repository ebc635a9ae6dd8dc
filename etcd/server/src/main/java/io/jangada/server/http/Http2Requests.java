// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import io.jangada.server.internal.transport.CallHeaders;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.HttpConversionUtil;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serves requests on an HTTP/2 connection that are not gRPC calls. They get the same answers as over HTTP/1.1, while gRPC calls run on the
 * same connection (etcd: grpcHandlerFunc). Belongs to the connection's loop.
 */
final class Http2Requests extends Http2FrameListenerDecorator {
    /** The maximum number of open requests on a connection, as in Go's servers. */
    static final int OPEN_MAX = 250;
    /** The total length of unfinished bodies on a connection is limited to this many bodies of the maximum size. */
    private static final int BODIES_MAX = 4;

    private final Http2ConnectionEncoder encoder;
    private final CountedWindows windows;
    private final HttpPipeline http;
    private final Map<Integer, Request> open = new HashMap<>();
    private long bodyBytes;

    private Http2Requests(Http2FrameListener calls, Http2ConnectionEncoder encoder,
            CountedWindows windows, HttpPipeline http) {
        super(calls);
        this.encoder = encoder;
        this.windows = windows;
        this.http = http;
    }

    /** Makes {@code http} answer all requests on {@code connection} that are not gRPC calls. Call it before the first frame is read. */
    static void addTo(Http2ConnectionHandler connection, CountedWindows windows,
            HttpPipeline http) {
        Http2Requests requests = new Http2Requests(connection.decoder().frameListener(),
                connection.encoder(), windows, http);
        connection.decoder().frameListener(requests);
        connection.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                requests.forget(stream.id());
            }
        });
    }

    @Override
    public void onHeadersRead(ChannelHandlerContext context, int stream, Http2Headers headers,
            int padding, boolean isLast) throws Http2Exception {
        if (!takes(context, stream, headers, isLast)) {
            super.onHeadersRead(context, stream, headers, padding, isLast);
        }
    }

    @Override
    public void onHeadersRead(ChannelHandlerContext context, int stream, Http2Headers headers,
            int dependency, short weight, boolean isExclusive, int padding, boolean isLast)
            throws Http2Exception {
        if (!takes(context, stream, headers, isLast)) {
            super.onHeadersRead(context, stream, headers, dependency, weight, isExclusive, padding,
                    isLast);
        }
    }

    private boolean takes(ChannelHandlerContext context, int id, Http2Headers headers,
            boolean isLast) throws Http2Exception {
        Request request = open.get(id);
        if (request == null) {
            if (CallHeaders.isCall(headers) || headers.method() == null) {
                return false; // Headers without a method are the trailers of a call.
            }
            if (open.size() >= OPEN_MAX) {
                StreamLimit.refuse(encoder, context, id);
                return true;
            }
            request = begin(context, id, headers);
        }
        if (isLast) {
            request.answer();
        }
        return true;
    }

    private Request begin(ChannelHandlerContext context, int id, Http2Headers headers)
            throws Http2Exception {
        if (headers.path() == null) {
            throw Http2Exception.streamError(id, Http2Error.PROTOCOL_ERROR, "no path");
        }
        FullHttpRequest message = HttpConversionUtil.toFullHttpRequest(id, headers,
                context.alloc().ioBuffer(0), false);
        /* These headers concern the whole connection, not one request. So there are no web sockets over HTTP/2. */
        message.headers().remove(HttpHeaderNames.CONNECTION).remove(HttpHeaderNames.UPGRADE);
        Request request = new Request(context, id, message);
        open.put(id, request);
        return request;
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int stream, ByteBuf data, int padding,
            boolean isLast) throws Http2Exception {
        Request request = open.get(stream);
        if (request == null) {
            return super.onDataRead(context, stream, data, padding, isLast);
        }
        int bytes = data.readableBytes() + padding;
        request.add(data);
        if (isLast) {
            request.answer();
        }
        return bytes;
    }

    private void forget(int stream) {
        Request request = open.remove(stream);
        if (request != null) {
            request.end();
        }
    }

    /** One request, and the stream for its answer. */
    private final class Request implements HttpOutput {
        private final ChannelHandlerContext context;
        private final int id;
        private final FullHttpRequest request;
        private int heldBytes;
        private @Nullable HttpExchange exchange;

        Request(ChannelHandlerContext context, int id, FullHttpRequest request) {
            this.context = context;
            this.id = id;
            this.request = request;
        }

        void add(ByteBuf data) {
            if (exchange != null) {
                return; // The request was refused, but the client still sends it.
            }
            heldBytes += data.readableBytes();
            bodyBytes += data.readableBytes();
            if (heldBytes > http.bodyBytesMax()
                    || bodyBytes > (long) BODIES_MAX * http.bodyBytesMax()) {
                exchange().send(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, HttpExchange.TEXT,
                        "");
            } else {
                request.content().writeBytes(data);
            }
        }

        void answer() {
            if (exchange == null) {
                http.answer(exchange());
            }
        }

        private HttpExchange exchange() {
            letGoOfBody();
            HttpExchange begun = http.exchange(this, request, Request::nothing);
            exchange = begun;
            return begun;
        }

        private static void nothing() {}

        private void letGoOfBody() {
            bodyBytes -= heldBytes;
            heldBytes = 0;
        }

        /** The stream is closed. */
        void end() {
            letGoOfBody();
            if (exchange == null) {
                request.release();
            } else if (!exchange.isOver()) {
                exchange.goneAway();
            }
        }

        @Override
        public ChannelHandlerContext context() {
            return context;
        }

        @Override
        public ChannelFuture write(HttpObject part) {
            ChannelFuture written = context.newSucceededFuture();
            if (part instanceof HttpResponse head) {
                written = encoder.writeHeaders(context, id,
                        HttpConversionUtil.toHttp2Headers(head, false), 0, false,
                        context.newPromise());
            }
            if (part instanceof HttpContent content && content.content().isReadable()) {
                written = encoder.writeData(context, id, content.content(), 0, false,
                        context.newPromise());
            }
            if (part instanceof LastHttpContent) { // A separate, empty frame tells CountedWindows that the answer is complete.
                written = encoder.writeData(context, id, Unpooled.EMPTY_BUFFER, 0, true,
                        context.newPromise());
            }
            windows.flush();
            return written.addListener(done -> {
                HttpExchange present = exchange;
                if (present != null && !present.isOver() && isWritable()) {
                    present.becameWritable();
                }
            });
        }

        @Override
        public boolean isWritable() {
            Http2Stream stream = encoder.connection().stream(id);
            return context.channel().isWritable()
                    && (stream == null || !windows.hasFlowControlled(stream));
        }
    }
}
