// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.transport.calls.CallHeaders;
import io.jangada.server.internal.transport.exchange.HttpExchange;
import io.jangada.server.internal.transport.exchange.HttpOutput;
import io.jangada.server.internal.transport.exchange.HttpService;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.HttpConversionUtil;
import java.util.HashMap;
import java.util.Map;

/**
 * Serves requests on an HTTP/2 connection that are not gRPC calls. They get the same answers as over HTTP/1.1, while gRPC calls run on the
 * same connection (etcd: grpcHandlerFunc). Belongs to the connection's loop.
 */
public final class Http2Requests extends Http2FrameListenerDecorator {
    /** The maximum number of open requests on a connection, as in Go's servers. */
    public static final int OPEN_MAX = 250;
    /** On a port without a scheduler, the unfinished bodies of a connection may be as long as this many bodies of the maximum size. */
    private static final int BODIES_MAX = 4;

    private final Http2ConnectionEncoder encoder;
    private final CountedWindows windows;
    private final HttpService http;
    private final Map<Integer, Request> open = new HashMap<>();
    private long bodyBytes;

    private Http2Requests(Http2FrameListener calls, Http2ConnectionEncoder encoder,
            CountedWindows windows, HttpService http) {
        super(calls);
        this.encoder = encoder;
        this.windows = windows;
        this.http = http;
    }

    /** Makes {@code http} answer all requests on {@code connection} that are not gRPC calls. Call it before the first frame is read. */
    public static void addTo(Http2ConnectionHandler connection, CountedWindows windows,
            HttpService http) {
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
            throw Http2Exception.streamError(id, Http2Error.PROTOCOL_ERROR,
                    "the HTTP/2 request has no :path header");
        }
        HttpRequest message = HttpConversionUtil.toHttpRequest(id, headers, false);
        /* These headers concern the whole connection, not one request. So there are no web sockets over HTTP/2. */
        message.headers().remove(HttpHeaderNames.CONNECTION).remove(HttpHeaderNames.UPGRADE);
        Request request = new Request(context, encoder.connection().stream(id), message);
        open.put(id, request);
        request.exchange.expectBody();
        return request;
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int stream, ByteBuf data, int padding,
            boolean isLast) throws Http2Exception {
        Request request = open.get(stream);
        if (request == null) {
            return super.onDataRead(context, stream, data, padding, isLast);
        }
        request.add(data);
        if (isLast) {
            request.answer();
        }
        return 0; // The request gives the window back.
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
        private final Http2Stream stream;
        private final HttpExchange exchange;
        private long heldBytes;
        private boolean hasLargeWindow;

        Request(ChannelHandlerContext context, Http2Stream stream, HttpRequest head) {
            this.context = context;
            this.stream = stream;
            this.exchange = new HttpExchange(http, this, head);
        }

        void add(ByteBuf data) {
            if (!exchange.isOver() && exchange.ticket().equals(Ticket.UNSCHEDULED)) {
                heldBytes += data.readableBytes();
                bodyBytes += data.readableBytes();
                if (bodyBytes > (long) BODIES_MAX * http.bodyBytesMax()) {
                    exchange.refuseAsTooLarge();
                }
            }
            exchange.receive(data);
            maybeOpenWindow();
        }

        @Override
        public void resume() {
            maybeOpenWindow();
            windows.flush();
        }

        /* With its turn, a body gets a window for all of it. So the rest takes one round trip. */
        private void maybeOpenWindow() {
            if (exchange.isWaiting() || !stream.state().remoteSideOpen()) {
                return;
            }
            Http2LocalFlowController flow = encoder.connection().local().flowController();
            try {
                if (!hasLargeWindow && exchange.body().hasTurn()) {
                    hasLargeWindow = true;
                    flow.incrementWindowSize(stream, http.bodyBytesMax());
                }
                flow.consumeBytes(stream, flow.unconsumedBytes(stream));
            } catch (Http2Exception impossible) {
                throw new IllegalStateException(
                        "internal error: HTTP/2 flow control consumed more bytes than"
                                + " it received; please report this bug",
                        impossible);
            }
        }

        void answer() {
            letGoOfBody();
            exchange.arrived();
        }

        private void letGoOfBody() {
            bodyBytes -= heldBytes;
            heldBytes = 0;
        }

        /** The answer is sent, or the stream is closed. */
        void end() {
            letGoOfBody();
            exchange.close();
        }

        @Override
        public ChannelHandlerContext context() {
            return context;
        }

        @Override
        public ChannelFuture write(HttpObject part) {
            ChannelFuture written = context.newSucceededFuture();
            if (part instanceof HttpResponse head) {
                written = encoder.writeHeaders(context, stream.id(),
                        HttpConversionUtil.toHttp2Headers(head, false), 0, false,
                        context.newPromise());
            }
            if (part instanceof HttpContent content) {
                ByteBuf data = content.content();
                while (data.isReadable()) {
                    written = writePiece(
                            data.readRetainedSlice(Math.min(PIECE_BYTES, data.readableBytes())));
                }
                data.release();
            }
            if (part instanceof LastHttpContent) { // A separate, empty frame tells CountedWindows that the answer is complete.
                maybeOpenWindow(); // A refused client may finish its request before it reads.
                written = encoder.writeData(context, stream.id(), Unpooled.EMPTY_BUFFER, 0, true,
                        context.newPromise().addListener(_ -> end()));
            }
            windows.flush();
            return written;
        }

        private ChannelFuture writePiece(ByteBuf piece) {
            int bytes = piece.readableBytes();
            return encoder.writeData(context, stream.id(), piece, 0, false,
                    context.newPromise().addListener(
                            done -> exchange.ticket().sent(done.isSuccess() ? bytes : 0)));
        }

        @Override
        public void longAnswerBegins() {
            windows.watch(stream);
        }

        @Override
        public void reset() {
            windows.drop(stream);
        }
    }
}
