// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.client.internal.Frames;
import io.jangada.client.internal.IoThreads;
import io.jangada.network.HostPort;
import io.jangada.network.internal.TcpKeepAlive;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Makes the connections and the timers of a client. Immutable. */
record Dialer(IoThreads threads, long clusterId, @Nullable Tls tls, long attemptTimeoutNanos,
        Names names) {

    static final Names SYSTEM_NAMES = InetAddress::getAllByName;

    /** The longest result, and room for the addresses beside it. */
    private static final int FRAME_BYTES_MAX = Frames.MESSAGE_BYTES_MAX + (1 << 20);
    private static final int CONNECT_MILLIS = 10_000;

    /** Looks up the addresses of a name. Blocks. */
    interface Names {
        InetAddress[] lookUp(String name) throws IOException;
    }

    /** Creates the TLS context for a new connection. Its trust manager checks the host's name. Blocks. */
    interface Tls {
        SslContext context() throws IOException;
    }

    /** Runs {@code task} on the client's loop after a delay. */
    Future<?> schedule(Runnable task, long delayNanos) {
        return threads.loop().schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Connects in the background. If the name has several addresses, each further failure leads to the next one, unless one is
     * {@code pinned}.
     */
    void dial(HostPort address, @Nullable InetAddress pinned, int failureCount,
            Connection connection) {
        threads.blocking().execute(() -> {
            try {
                InetAddress[] all = pinned == null
                        ? names.lookUp(address.host())
                        : new InetAddress[]{pinned};
                InetAddress chosen = all[failureCount % all.length];
                SslContext context = tls == null ? null : tls.context();
                threads.maybeExecute(() -> bootstrap(address, context, connection)
                        .connect(chosen, address.port()).addListener(done -> {
                            if (!done.isSuccess()) {
                                connection.fail(done.cause());
                            }
                        }));
            } catch (IOException | RuntimeException e) {
                // The TLS library throws many kinds of exceptions for an unsuitable key.
                threads.maybeExecute(() -> connection.fail(e));
            }
        });
    }

    /** Looks up a name in the background, and gives {@code found} its addresses on the client's loop; none after a failure. */
    void lookUp(HostPort name, Consumer<List<InetAddress>> found) {
        threads.blocking().execute(() -> {
            try {
                List<InetAddress> all = List.of(names.lookUp(name.host()));
                threads.maybeExecute(() -> found.accept(all));
            } catch (IOException _) {
                threads.maybeExecute(() -> found.accept(List.of()));
            }
        });
    }

    private Bootstrap bootstrap(HostPort address, @Nullable SslContext context,
            Connection connection) {
        return new Bootstrap().group(threads.loop()).channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        TcpKeepAlive.enable(channel);
                        ChannelPipeline pipeline = channel.pipeline();
                        pipeline.addLast(new IdleStateHandler(
                                attemptTimeoutNanos / Connection.SILENT_CHECKS_MAX, 0, 0,
                                TimeUnit.NANOSECONDS));
                        if (context != null) {
                            SslHandler handler = context.newHandler(channel.alloc(), address.host(),
                                    address.port());
                            handler.setHandshakeTimeoutMillis(0); // The connection notices silence.
                            pipeline.addLast(handler);
                        }
                        Frames.addTo(pipeline, FRAME_BYTES_MAX);
                        pipeline.addLast(connection);
                    }
                });
    }
}
