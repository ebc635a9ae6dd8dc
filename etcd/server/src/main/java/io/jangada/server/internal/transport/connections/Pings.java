// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import io.jangada.network.internal.ChannelTimers;
import io.jangada.raftnode.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The keep-alive of an HTTP/2 connection. The member pings a silent client, and disconnects it if it stays silent. It also disconnects a
 * client that pings too often while it gets nothing but the acknowledgements (grpc-go: http2Server.handlePing). Belongs to the connection's
 * loop.
 */
public final class Pings extends IdleStateHandler {
    private static final int EARLY_PINGS_MAX = 2;
    private static final int ACKNOWLEDGEMENT_BYTES = Http2CodecUtil.FRAME_HEADER_LENGTH
            + Http2CodecUtil.PING_FRAME_PAYLOAD_LENGTH;

    private final Http2ConnectionHandler codec;
    private final Times times;
    private final Clock clock;
    /** The bytes written since the client's last ping, without acknowledgements. */
    private long otherBytes;
    private long lastPingNanos;
    private int earlyPings;
    private long reads;

    /**
     * The flags {@code --grpc-keepalive-*}.
     *
     * @param gapMin between the pings of a client
     * @param interval of silence, after which the member pings; 0 for never
     * @param timeout for the answer; 0 for none
     */
    public record Times(Duration gapMin, Duration interval, Duration timeout) {}

    private Pings(Http2ConnectionHandler codec, Times times, Clock clock) {
        super(times.interval.toMillis(), 0, 0, TimeUnit.MILLISECONDS);
        this.codec = codec;
        this.times = times;
        this.clock = clock;
        lastPingNanos = clock.nanos();
    }

    /** Adds the keep-alive before {@code next}, which is the context of the {@link JoinedWrites} of {@code codec}. */
    static void addBefore(ChannelHandlerContext next, Http2ConnectionHandler codec, Times times) {
        Pings pings = new Pings(codec, times, LoopClock.of(next));
        next.pipeline().addBefore(next.name(), null, pings);
        codec.decoder()
                .frameListener(new Http2FrameListenerDecorator(codec.decoder().frameListener()) {
                    @Override
                    public void onPingRead(ChannelHandlerContext context, long data)
                            throws Http2Exception {
                        pings.countPing();
                    }
                });
    }

    private void countPing() throws Http2Exception {
        long nowNanos = clock.nanos();
        if (otherBytes > 0) {
            otherBytes = 0;
            earlyPings = 0;
        } else if (nowNanos - lastPingNanos < times.gapMin.toNanos()
                && ++earlyPings > EARLY_PINGS_MAX) {
            throw Http2Exception.connectionError(Http2Error.ENHANCE_YOUR_CALM, "too_many_pings"); // On this text, clients ping less often.
        }
        lastPingNanos = nowNanos;
        otherBytes -= ACKNOWLEDGEMENT_BYTES; // It passes this handler with the next flush.
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise)
            throws Exception {
        otherBytes += message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
        super.write(context, message, promise);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        reads++;
        super.channelRead(context, message);
    }

    @Override
    protected void channelIdle(ChannelHandlerContext context, IdleStateEvent event) {
        if (!event.isFirst()) {
            return;
        }
        ChannelHandlerContext ofCodec = context.pipeline().context(codec);
        var _ = codec.encoder().writePing(ofCodec, false, 0, context.newPromise());
        ofCodec.flush();
        long readsBefore = reads;
        if (times.timeout.compareTo(Duration.ZERO) > 0) {
            ChannelTimers.schedule(context.channel(), () -> {
                if (reads == readsBefore) {
                    var _ = context.close();
                }
            }, times.timeout.toMillis(), TimeUnit.MILLISECONDS);
        }
    }
}
