// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.socket;

import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The client port of a simulated process. */
public final class ListeningSocket {
    private static final int PORT = 2379;

    private final NettyLoop loop;
    private final Consumer<Channel> serve;
    private final List<MemorySocket> accepted = new ArrayList<>();

    /** {@code serve} gets each connection on {@code loop}. */
    public ListeningSocket(NettyLoop loop, Consumer<Channel> serve) {
        this.loop = loop;
        this.serve = serve;
    }

    /** Opens a connection from the machine {@code client}, with {@code latency} in each direction. Returns the client's end. */
    public Channel dial(NettyLoop clientLoop, long client, Duration latency) {
        var server = new MemorySocket(loop, address(0, PORT));
        accepted.add(server);
        var socket = new MemorySocket(clientLoop, address(client, accepted.size() & 0xffff));
        socket.join(server, latency, serve);
        return socket;
    }

    /** The scheduler tells clients apart by their IP addresses. */
    private static InetSocketAddress address(long host, int port) {
        return new InetSocketAddress("127.1." + (host >> 8 & 0xff) + "." + (host & 0xff), port);
    }

    /** Closes all connections, as the kernel does when the process has exited. */
    public void abandon() {
        accepted.forEach(MemorySocket::abandon);
    }
}
