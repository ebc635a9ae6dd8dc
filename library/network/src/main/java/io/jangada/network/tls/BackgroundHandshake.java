// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLHandshakeException;

/**
 * The TLS handler of an accepted connection. Another thread computes the handshake, which takes milliseconds. So a storm of new connections
 * does not hold up the established ones. Meanwhile this handler reads nothing, since Netty would buffer it without a limit. Belongs to the
 * connection's loop.
 */
final class BackgroundHandshake extends SslHandler {
    private final Steps steps;
    private final LongMessages longMessages;

    private BackgroundHandshake(SSLEngine engine, Steps steps, LongMessages longMessages) {
        super(engine, steps);
        this.steps = steps;
        this.longMessages = longMessages;
    }

    /** A handler for {@code channel}, whose handshake runs on {@code threads}. A long handshake message needs one of {@code permits}. */
    static SslHandler of(SSLEngine engine, Channel channel, AtMost threads, Semaphore permits) {
        Steps steps = new Steps(channel, engine, threads);
        LongMessages longMessages = new LongMessages(permits);
        SslHandler handler = new BackgroundHandshake(engine, steps, longMessages);
        handler.handshakeFuture().addListener(_ -> {
            longMessages.release();
            steps.end();
        });
        return handler;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
        context.pipeline().addAfter(context.name(), null, longMessages);
        super.handlerAdded(context);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object read) throws Exception {
        longMessages.arrived(read instanceof ByteBuf bytes ? bytes.readableBytes() : 0);
        super.channelRead(context, read);
        if (context.channel().isOpen() && !longMessages.mayContinue(actualReadableBytes())) {
            context.fireExceptionCaught(new SSLHandshakeException(LongMessages.CONNECTIONS_MAX
                    + " other connections are sending long certificate chains or handshake messages"));
            var _ = context.channel().close();
        }
    }

    /* During a handshake, the superclass asks for more bytes here, whatever the channel's setting. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        if (steps.isOver || steps.openCount == 0) {
            super.channelReadComplete(context);
        }
    }

    private static final class Steps implements Executor {
        private final Channel channel;
        private final SSLEngine engine;
        private final AtMost threads;
        private int openCount;
        private boolean hasBegun;
        private boolean hasPaused;
        private boolean isOver;

        Steps(Channel channel, SSLEngine engine, AtMost threads) {
            this.channel = channel;
            this.engine = engine;
            this.threads = threads;
        }

        @Override
        public void execute(Runnable step) {
            if (isOver && engine.getSession().getProtocol().equals("TLSv1.2")) {
                refuseRenegotiation();
                return;
            }
            openCount++;
            if (!isOver && channel.config().isAutoRead()) {
                hasPaused = true;
                channel.config().setAutoRead(false);
            }
            // Otherwise no handshake of a storm would finish before all have begun.
            Executor queue = hasBegun ? threads::executeNext : threads;
            hasBegun = true;
            try {
                queue.execute(() -> run(step));
            } catch (RejectedExecutionException _) {
                run(step);
            }
        }

        /*
         * In TLS 1.2, only a second handshake has further steps. Go has none. With it, a client could make a member sign without limit on
         * one connection. The JDK's own switch would affect the whole JVM.
         */
        private void refuseRenegotiation() {
            channel.pipeline().fireExceptionCaught(
                    new SSLHandshakeException(
                            "the client has begun a renegotiation, which is not allowed"));
            var _ = channel.close();
        }

        private void run(Runnable step) {
            if (!channel.isOpen()) {
                return;
            }
            try {
                step.run();
                channel.eventLoop().execute(() -> {
                    if (--openCount == 0 && !isOver) {
                        channel.read();
                    }
                });
            } catch (RejectedExecutionException _) {
                // The loop has closed its connections.
            }
        }

        void end() {
            isOver = true;
            if (hasPaused) {
                channel.config().setAutoRead(true);
            }
        }
    }
}
