// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.network.Network;
import io.jangada.network.tcp.NettyLoops;
import io.jangada.network.tcp.TcpIdentity;
import io.jangada.network.tcp.TcpNetwork;
import io.jangada.network.tcp.TcpOptions;
import io.jangada.network.tcp.TcpRuntime;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TlsContexts;
import io.jangada.network.tls.TlsFileException;
import io.jangada.raftnode.loops.Interrupts;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The network of a host, and its event loops if the host made them. Immutable.
 *
 * @param network the network to the peers
 * @param own the event loops, which end with this network; null if the application supplied the
 *     network
 */
record HostNetwork(Network network, @Nullable EventLoopGroup own) {

    /** Creates the network. Blocks while it reads the TLS files. */
    static HostNetwork of(RaftHostBuilder from) throws TlsFileException {
        if (from.pluggedNetwork().isPresent()) {
            return new HostNetwork(from.pluggedNetwork().get(), null);
        }
        TcpOptions options = options(from);
        EventLoopGroup loops = NettyLoops.create(1,
                Interrupts.sharing(new DefaultThreadFactory("network")));
        TcpRuntime runtime = new TcpRuntime(loops, from.loops().background(), from.random(),
                InstantSource.system());
        return new HostNetwork(
                new TcpNetwork(new TcpIdentity(from.clusterId(), from.memberId()), from.listen(),
                        options, from.limits(), runtime),
                loops);
    }

    private static TcpOptions options(RaftHostBuilder from) throws TlsFileException {
        TcpOptions options = TcpOptions.PLAIN.withCompression(from.peerCompression());
        Optional<PeerTls> tls = from.peerTls();
        return tls.isEmpty()
                ? options
                : options.withTls(TlsContexts.open(tls.get(), from.loops().background(),
                        InstantSource.system()));
    }

    /** Closes the network. Blocks until it delivers no more messages. */
    void close() {
        try {
            network.close();
        } finally {
            if (own != null) {
                Future<?> ignored = own.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            }
        }
    }
}
