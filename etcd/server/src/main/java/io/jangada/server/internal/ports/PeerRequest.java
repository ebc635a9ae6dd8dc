// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.ports;

import io.jangada.mvcc.ReadView;
import io.jangada.server.config.Versions;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.transport.calls.ConnectionErrors;
import io.jangada.server.internal.transport.calls.Listings;
import io.jangada.server.internal.transport.exchange.WebPages;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Answers one HTTP request at the peer port, and closes the connection (etcd: NewPeerHandler). It never reads a body. Belongs to the
 * connection's loop, which also carries the heartbeats; so a reader thread reads the members.
 */
final class PeerRequest extends SimpleChannelInboundHandler<HttpObject> {
    /** The limit for the first line, and for all headers together. */
    private static final int HEADER_BYTES_MAX = 8 << 10;
    private static final Pattern MEMBER_ID = Pattern.compile("[0-9a-f]{1,16}");
    /** The paths that only a member of etcd calls. */
    private static final Pattern OF_ETCD = Pattern
            .compile("/(raft|leases|downgrade|members/(promote|hashkv))(/.*)?");
    /** Those that name their sender. Each member of etcd calls them, so the other paths need no line in the log. */
    private static final Pattern WITH_SENDER = Pattern.compile("/raft(/snapshot|/stream/.*)?");

    private final Supplier<Optional<LocalMember>> member;
    private final Consumer<String> refused;
    private boolean hasRequest;

    /**
     * The handler for one connection.
     *
     * @param member empty while the member starts
     * @param refused logs the reason of a refusal
     */
    PeerRequest(Supplier<Optional<LocalMember>> member, Consumer<String> refused) {
        this.member = member;
        this.refused = refused;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.pipeline().addBefore(context.name(), null,
                new HttpServerCodec(new HttpDecoderConfig()
                        .setMaxInitialLineLength(HEADER_BYTES_MAX)
                        .setMaxHeaderSize(HEADER_BYTES_MAX)));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (part instanceof HttpRequest request && !hasRequest) {
            hasRequest = true;
            context.channel().config().setAutoRead(false);
            answer(context, request);
        }
    }

    private void answer(ChannelHandlerContext context, HttpRequest request) {
        String path = new QueryStringDecoder(request.uri()).rawPath();
        if (request.decoderResult().cause() instanceof TooLongFrameException) {
            send(context, text(HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
                    "the request line or the headers are longer than " + HEADER_BYTES_MAX
                            + " bytes"));
        } else if (request.decoderResult().isFailure()) {
            send(context, text(HttpResponseStatus.BAD_REQUEST, "Bad Request"));
        } else if (WebPages.mayBeRebound(request.headers(), context.channel())) {
            send(context, text(HttpResponseStatus.MISDIRECTED_REQUEST,
                    "to guard against DNS rebinding, the peer port serves browsers only at an IP address or localhost"));
        } else if (OF_ETCD.matcher(path).matches()) {
            send(context, refuseEtcd(request, path));
        } else if (!path.equals("/version") && !path.equals("/members")) {
            refused.accept("received an HTTP request that the peer port does not serve:"
                    + " clients need the client port");
            send(context, text(HttpResponseStatus.NOT_FOUND, "404 page not found"));
        } else if (!request.method().equals(HttpMethod.GET)) {
            FullHttpResponse wrong = text(HttpResponseStatus.METHOD_NOT_ALLOWED,
                    "Method Not Allowed");
            wrong.headers().set(HttpHeaderNames.ALLOW, "GET");
            send(context, wrong);
        } else if (path.equals("/version")) {
            send(context, json(Listings.VERSION));
        } else {
            member.get().ifPresentOrElse(started -> listMembers(context, started),
                    () -> send(context, text(HttpResponseStatus.SERVICE_UNAVAILABLE,
                            "the member is starting: retry later")));
        }
    }

    /* etcd puts the body of a 412 into its own error, if the answer names a version that it knows. After 403 or 410, etcd would believe
     * that it was removed. */
    private FullHttpResponse refuseEtcd(HttpRequest request, String path) {
        String from = request.headers().get("X-Server-From", "");
        String reason = (MEMBER_ID.matcher(from).matches() ? "member " + from : "the other end")
                + " runs etcd, which cannot be in one cluster with Jangada:"
                + " see docs/server/moving.md#importing-the-data-directories";
        if (WITH_SENDER.matcher(path).matches()) {
            refused.accept(reason);
        }
        FullHttpResponse refusal = text(HttpResponseStatus.PRECONDITION_FAILED, reason);
        refusal.headers().set("X-Server-Version", Versions.ETCD);
        return refusal;
    }

    private static void listMembers(ChannelHandlerContext context, LocalMember started) {
        try {
            started.shortReaders().execute(() -> send(context, members(started)));
        } catch (RejectedExecutionException _) {
            send(context, text(HttpResponseStatus.SERVICE_UNAVAILABLE,
                    "too many reads are queued: retry later"));
        }
    }

    private static FullHttpResponse members(LocalMember started) {
        try (ReadView view = started.store().view()) {
            FullHttpResponse list = json(Listings.members(Members.all(view)));
            list.headers().set("X-Etcd-Cluster-Id",
                    Long.toHexString(started.header(0).getClusterId()));
            return list;
        }
    }

    private static FullHttpResponse json(String body) {
        return response(HttpResponseStatus.OK, "application/json", body);
    }

    private static FullHttpResponse text(HttpResponseStatus status, String line) {
        return response(status, "text/plain; charset=utf-8", line + "\n");
    }

    private static FullHttpResponse response(HttpResponseStatus status, String type, String body) {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status,
                Unpooled.wrappedBuffer(bytes));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, type)
                .setInt(HttpHeaderNames.CONTENT_LENGTH, bytes.length)
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        return response;
    }

    private static void send(ChannelHandlerContext context, FullHttpResponse response) {
        var _ = context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    /* An IOException only means that the client has disconnected. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException)) {
            refused.accept(
                    "an HTTP request to the peer port failed: " + cause.getClass().getSimpleName());
        }
        ConnectionErrors.close(context, cause);
    }
}
