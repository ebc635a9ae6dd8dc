// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Passes the page's requests to the member that the console shows, and that member's answers back, part by part. When the console turns to
 * another member, it gives up the open requests. It repeats a request there only if that is harmless: a GET, or a request that it has not
 * sent yet.
 *
 * <p>Only the console's loop uses it.
 */
final class Forwarder {
    private static final String ABOUT = "/console/api/about";
    private static final int ABOUT_BYTES_MAX = 1 << 16;
    private static final int LINE_BYTES_MAX = 1 << 12;
    /** A header may carry a trace. */
    private static final int HEADER_BYTES_MAX = 1 << 20;
    private static final int PART_BYTES_MAX = 1 << 16;
    private static final Pattern PASSED_HEADERS = Pattern.compile(
            "accept|authorization|www-authenticate|content-(type|length)|transfer-encoding|grpc-.*",
            Pattern.CASE_INSENSITIVE);

    private final Loopback sockets;
    private final Members members;
    private final Set<Call> open = new HashSet<>();
    /** The latest answer to {@link #ABOUT}. A page must load while all members are dead, or nobody could restart them. */
    private JsonObject about = new JsonObject();

    private Forwarder(Loopback sockets, Members members) {
        this.sockets = sockets;
        this.members = members;
    }

    static Forwarder to(Members members, Loopback sockets) {
        var forwarder = new Forwarder(sockets, members);
        members.whenShownChanges(() -> sockets.loop().execute(forwarder::turnAway));
        return forwarder;
    }

    void forward(Exchange exchange) {
        Optional<Member> shown = members.shown();
        if (shown.isPresent()) {
            new Call(exchange, shown.get()).start();
        } else {
            fail(exchange, "no member is running");
        }
    }

    private void turnAway() {
        List.copyOf(open).stream().filter(call -> !call.isToShownMember()).forEach(Call::giveUp);
    }

    private void fail(Exchange exchange, String why) {
        if (isAbout(exchange)) {
            sendAbout(exchange);
        } else {
            exchange.refuse(HttpResponseStatus.SERVICE_UNAVAILABLE, why);
        }
    }

    private static boolean isAbout(Exchange exchange) {
        return exchange.path().equals(ABOUT);
    }

    private void sendAbout(Exchange exchange) {
        about.addProperty("demo", true);
        about.addProperty("trickleAddress", Trickle.ADDRESS);
        exchange.send(about);
    }

    private static void pass(HttpHeaders from, HttpHeaders to) {
        for (Map.Entry<String, String> header : from) {
            if (PASSED_HEADERS.matcher(header.getKey()).matches()) {
                to.add(header.getKey(), header.getValue());
            }
        }
    }

    /** One request to one member, on a connection of its own. It is in {@link #open} until its outcome is decided. */
    private final class Call extends SimpleChannelInboundHandler<HttpObject> {
        private final Exchange exchange;
        private final Member member;
        private @Nullable Channel toMember;
        private boolean isSent;
        private boolean isAnswering;

        Call(Exchange exchange, Member member) {
            this.exchange = exchange;
            this.member = member;
        }

        void start() {
            open.add(this);
            var codec = new HttpClientCodec(LINE_BYTES_MAX, HEADER_BYTES_MAX, PART_BYTES_MAX);
            int port = member.setup().clientPort();
            ChannelFuture connected = isAbout(exchange)
                    ? sockets.connect(port, codec, new HttpObjectAggregator(ABOUT_BYTES_MAX), this)
                    : sockets.connect(port, codec, this);
            Channel channel = connected.channel();
            toMember = channel;
            exchange.channel().closeFuture().addListener(_ -> end());
            exchange.channel().pipeline().addLast(new ChannelInboundHandlerAdapter() {
                @Override
                public void channelWritabilityChanged(ChannelHandlerContext context) {
                    channel.config().setAutoRead(context.channel().isWritable());
                    context.fireChannelWritabilityChanged();
                }
            });
            connected.addListener(result -> {
                if (result.isSuccess()) {
                    isSent = true;
                    var _ = channel.writeAndFlush(request());
                } else {
                    giveUp();
                }
            });
        }

        private FullHttpRequest request() {
            FullHttpRequest asked = exchange.request();
            var request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, asked.method(),
                    asked.uri(), asked.content().retainedDuplicate());
            pass(asked.headers(), request.headers());
            request.headers().set(HttpHeaderNames.HOST, member.setup().clientEndpoint());
            return request;
        }

        boolean isToShownMember() {
            return members.shown().filter(shown -> shown.process() == member.process()).isPresent();
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
            if (!open.contains(this)) {
                return;
            }
            if (part.decoderResult().isFailure()) {
                giveUp();
            } else if (part instanceof FullHttpResponse whole && isAbout(exchange)) {
                answerAbout(whole);
            } else {
                passBack(part);
            }
        }

        private void answerAbout(FullHttpResponse answer) {
            if (answer.status().equals(HttpResponseStatus.OK)) {
                about = JsonParser.parseString(answer.content().toString(StandardCharsets.UTF_8))
                        .getAsJsonObject();
            }
            end();
            sendAbout(exchange);
        }

        private void passBack(HttpObject part) {
            if (part instanceof HttpResponse head) {
                isAnswering = true;
                var response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, head.status());
                pass(head.headers(), Exchange.prepare(response.headers()));
                var _ = exchange.channel().writeAndFlush(response);
            }
            if (part instanceof HttpContent content) {
                ChannelFuture written = exchange.channel().writeAndFlush(content.retain());
                if (content instanceof LastHttpContent) {
                    end();
                    var _ = written.addListener(ChannelFutureListener.CLOSE);
                }
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            giveUp();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            giveUp();
        }

        void giveUp() {
            if (!open.contains(this)) {
                return;
            }
            end();
            boolean isHarmless = !isSent || exchange.request().method().equals(HttpMethod.GET);
            if (isAnswering) {
                var _ = exchange.channel().close(); // The page sees that the answer is incomplete.
            } else if (isHarmless && !isToShownMember()) {
                forward(exchange);
            } else {
                fail(exchange, member.name() + " did not respond"
                        + (isHarmless ? "" : "; the request may still take effect"));
            }
        }

        private void end() {
            open.remove(this);
            if (toMember != null) {
                var _ = toMember.close();
            }
        }
    }
}
