// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import io.jangada.network.internal.ChannelTimers;
import io.jangada.server.internal.transport.calls.OpenCalls;
import io.jangada.server.internal.transport.exchange.HttpExchange;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Sends the client of one connection elsewhere, and lets its {@link OpenCalls} finish. Belongs to the connection's loop.
 *
 * <p>With HTTP/2 (RFC 9113, 6.8):
 * <ol>
 * <li>A first GOAWAY tells the client to begin no more calls. The member still serves those that are on their way.
 * <li>After a round trip, a second GOAWAY names the last accepted call. The client may retry all later ones.
 * <li>The open calls finish.
 * <li>Another round trip shows that the client has read the responses. Closing the socket earlier could destroy them with a TCP reset.
 * </ol>
 *
 * <p>HTTP/1.1 can announce the end only in a response. So a client that has just connected, or has just got a response, has time for one more
 * request.
 */
public final class ConnectionDrain {
    /** How long the member waits for an idle client to react. A round trip around the world takes less. */
    private static final long ROUND_TRIP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(400);

    private final Channel channel;
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    /** Numbers the pings from 1; those of {@link Pings} carry 0. */
    private long pingCount;

    private ConnectionDrain(Channel channel) {
        this.channel = channel;
    }

    /** Drains {@code connection}. The result completes when closing it would fail no awaited call. Any thread. */
    public static CompletableFuture<Void> begin(Channel connection) {
        ConnectionDrain drain = new ConnectionDrain(connection);
        HttpExchange.endKeepAlive(connection);
        connection.closeFuture().addListener(_ -> drain.drained.complete(null));
        connection.eventLoop().execute(drain::awaitNextRequest);
        return drain.drained;
    }

    private void awaitNextRequest() {
        HttpHandler http1 = channel.pipeline().get(HttpHandler.class);
        if (http1 != null) { // A response that is still on its way may have promised to keep the connection open.
            afterCalls(() -> http1.idleNanos().ifPresentOrElse(
                    idleNanos -> after(ROUND_TRIP_NANOS_MAX - idleNanos, this::drain),
                    this::drain));
        } else if (isOpening()) {
            after(ROUND_TRIP_NANOS_MAX, this::drain);
        } else {
            drain();
        }
    }

    private boolean isOpening() {
        return channel.pipeline().get(FirstBytes.class) != null
                || channel.pipeline().get(TlsOpening.class) != null;
    }

    private void drain() {
        Http2ConnectionHandler http2 = channel.pipeline().get(Http2ConnectionHandler.class);
        if (http2 == null) {
            afterCalls(this::endHttp1);
            return;
        }
        OpenCalls calls = OpenCalls.of(channel);
        calls.mark();
        ChannelHandlerContext context = channel.pipeline().context(http2);
        var _ = http2.goAway(context, Integer.MAX_VALUE, Http2Error.NO_ERROR.code(),
                Unpooled.EMPTY_BUFFER, channel.newPromise());
        ping(http2, () -> {
            StreamLimit.acceptNoMore(http2, context);
            channel.flush();
            afterCalls(calls.hasHadAny()
                    ? () -> ping(http2, () -> drained.complete(null))
                    : () -> drained.complete(null));
        });
    }

    /* An idle connection closes now, since nothing would wait for its next request. A watch continues until the member stops. */
    private void endHttp1() {
        HttpHandler http1 = channel.pipeline().get(HttpHandler.class);
        if (http1 == null ? isOpening() : http1.idleNanos().isPresent()) {
            var _ = channel.close();
        }
        drained.complete(null);
    }

    /** Runs {@code next} when the client has answered a ping. Only an idle client has a timeout: a busy one may still be reading responses. */
    private void ping(Http2ConnectionHandler http2, Runnable next) {
        long number = ++pingCount;
        CompletableFuture<Void> answered = new CompletableFuture<>();
        var _ = answered.thenRun(() -> after(0, next));
        http2.decoder()
                .frameListener(new Http2FrameListenerDecorator(http2.decoder().frameListener()) {
                    @Override
                    public void onPingAckRead(ChannelHandlerContext context, long data) {
                        if (data == number) {
                            answered.complete(null);
                        }
                    }
                });
        after(ROUND_TRIP_NANOS_MAX, () -> {
            if (!OpenCalls.of(channel).hasHadAny()) {
                answered.complete(null);
            }
        });
        var _ = http2.encoder().writePing(channel.pipeline().context(http2), false, number,
                channel.newPromise());
        channel.flush();
    }

    private void afterCalls(Runnable step) {
        OpenCalls.of(channel).whenNone(() -> after(0, step));
    }

    /** Runs {@code step} as a later task, unless the connection closes first. */
    private void after(long delayNanos, Runnable step) {
        ChannelTimers.schedule(channel, step, delayNanos, TimeUnit.NANOSECONDS);
    }
}
