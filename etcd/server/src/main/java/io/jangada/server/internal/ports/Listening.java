// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.ports;

import io.jangada.network.tcp.NettyLoops;
import io.jangada.server.config.ServerUrl;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A place to listen: an IP address, or a Unix socket. Immutable.
 *
 * @param address to bind
 * @param channel that binds it
 * @param files the socket's file; empty for an IP address
 */
public record Listening(SocketAddress address, Class<? extends ServerChannel> channel,
        List<Path> files) {

    private static final Logger LOGGER = LoggerFactory.getLogger(Listening.class);

    /** Copies the list. */
    public Listening {
        files = List.copyOf(files);
    }

    /** The place of {@code url}. It may look a name up, and block. */
    public static Listening at(ServerUrl url) {
        return switch (url.place()) {
            case ServerUrl.Place.Tcp(var hostPort) -> new Listening(ClientPorts.address(hostPort),
                    NettyLoops.usesEpoll()
                            ? EpollServerSocketChannel.class
                            : NioServerSocketChannel.class,
                    List.of());
            case ServerUrl.Place.Socket(Path file) -> NettyLoops.usesEpoll()
                    ? new Listening(new DomainSocketAddress(file.toString()),
                            EpollServerDomainSocketChannel.class, List.of(file))
                    : new Listening(UnixDomainSocketAddress.of(file),
                            NioServerDomainSocketChannel.class, List.of(file));
        };
    }

    /**
     * Deletes the socket file of a process that has ended, since it would prevent binding. (etcd deletes any file there.)
     *
     * @throws IOException if a process listens there, or the file is not a socket
     */
    public void clear() throws IOException {
        for (Path socket : files) {
            if (isLeftOver(socket)) {
                Files.delete(socket);
            }
        }
    }

    /**
     * Checks that this process could listen there now. Changes nothing.
     *
     * @throws IOException if it cannot
     */
    public void check() throws IOException {
        for (Path socket : files) {
            boolean _ = isLeftOver(socket);
        }
        if (address instanceof InetSocketAddress) {
            try (ServerSocket probe = new ServerSocket()) {
                probe.setReuseAddress(true);
                probe.bind(address);
            }
        }
    }

    /** Whether an ended process has left {@code socket}; false if there is no such file. Throws if the file is in the way. */
    private static boolean isLeftOver(Path socket) throws IOException {
        try {
            if (!Files.readAttributes(socket, BasicFileAttributes.class,
                    LinkOption.NOFOLLOW_LINKS).isOther()) {
                throw new BindException(socket
                        + " exists and is not a socket: choose a different path for the Unix socket");
            }
        } catch (NoSuchFileException _) {
            return false;
        }
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            probe.connect(UnixDomainSocketAddress.of(socket));
        } catch (SocketException _) {
            return true;
        }
        throw new BindException("another process listens at " + socket);
    }

    /** Deletes the socket file after the port is closed. */
    void forget() {
        for (Path socket : files) {
            try {
                Files.deleteIfExists(socket);
            } catch (IOException failed) {
                LOGGER.warn("failed to delete the Unix socket file after closing it file={}",
                        socket, failed);
            }
        }
    }
}
