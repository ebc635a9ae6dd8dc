// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.unix.UnixChannel;
import java.util.concurrent.ThreadFactory;

/**
 * Creates event loops with the Netty that the application has: 4.1 or 4.2, with or without the
 * jars for epoll. Any thread.
 */
@SuppressWarnings("deprecation") // These groups are the only ones that both 4.1 and 4.2 have.
public final class NettyLoops {
    private static final boolean USES_EPOLL = canUseEpoll();

    private NettyLoops() {}

    /** Whether {@link #create} uses epoll; otherwise it uses NIO. */
    public static boolean usesEpoll() {
        return USES_EPOLL;
    }

    /** A new group of {@code count} loops. The caller shuts it down. */
    public static EventLoopGroup create(int count, ThreadFactory threads) {
        if (USES_EPOLL) {
            return new EpollEventLoopGroup(count, threads);
        }
        return new NioEventLoopGroup(count, threads);
    }

    /**
     * Whether {@code loops} use epoll.
     *
     * @throws IllegalArgumentException if they use neither epoll nor NIO
     */
    static boolean isEpoll(EventLoopGroup loops) {
        try {
            if (loops instanceof NioEventLoopGroup) {
                return false;
            }
            if (USES_EPOLL && loops instanceof EpollEventLoopGroup) {
                return true;
            }
            if (loops instanceof IoEventLoopGroup io && io.isIoType(NioIoHandler.class)) {
                return false;
            }
            if (loops instanceof IoEventLoopGroup io && io.isIoType(EpollIoHandler.class)) {
                return true;
            }
        } catch (NoClassDefFoundError _) {
            // No group can be of a type that this Netty lacks.
        }
        throw new IllegalArgumentException(
                "the Netty event loops must use epoll or NIO, but are " + loops);
    }

    /**
     * Maven may mix jars of 4.1 and 4.2 in one application. NIO then works, but epoll's native
     * library fits only its own line.
     */
    private static boolean canUseEpoll() {
        try {
            String line = line(Epoll.class);
            return line.equals(line(Channel.class)) && line.equals(line(UnixChannel.class))
                    && Epoll.isAvailable();
        } catch (LinkageError _) {
            return false;
        }
    }

    /**
     * The major and minor version, such as {@code 4.2}. If jars have no version, as in modules, all
     * types get the same result.
     */
    private static String line(Class<?> type) {
        return String.valueOf(type.getPackage().getImplementationVersion())
                .replaceFirst("^(\\d+\\.\\d+).*", "$1");
    }
}
