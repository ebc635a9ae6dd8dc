// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.network.tcp.NettyLoops;
import io.jangada.network.tcp.TcpIdentity;
import io.jangada.network.tcp.TcpNetwork;
import io.jangada.network.tcp.TcpOptions;
import io.jangada.network.tcp.TcpRuntime;
import io.jangada.raftnode.loops.Interrupts;
import io.jangada.wal.WalIdentity;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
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
    static HostNetwork of(WalIdentity identity, HostSettings.Transport from, Executor background,
            RandomGenerator random) throws IOException {
        Network plugged = from.plugged();
        if (plugged != null) {
            return new HostNetwork(plugged, null);
        }
        TcpOptions options = options(from, background);
        EventLoopGroup loops = NettyLoops.create(1,
                Interrupts.sharing(new DefaultThreadFactory("network")));
        TcpRuntime runtime = new TcpRuntime(loops, background, random, InstantSource.system());
        return new HostNetwork(
                new TcpNetwork(new TcpIdentity(identity.clusterId(), identity.memberId()),
                        from.listen(), options, from.limits(), runtime),
                loops);
    }

    private static TcpOptions options(HostSettings.Transport from, Executor background)
            throws IOException {
        TcpOptions options = TcpOptions.PLAIN.withCompression(from.compression());
        HostSettings.Tls tls = from.tls();
        return tls == null
                ? options
                : options.withTls(tls.open(background));
    }

    List<HostPort> boundAddresses() {
        return network instanceof TcpNetwork tcp ? tcp.boundAddresses() : List.of();
    }

    /** Closes the network. Blocks until it delivers no more messages. */
    void close() {
        try {
            network.close();
        } finally {
            if (own != null) {
                Future<?> _ = own.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            }
        }
    }
}
