// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.HostPort;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Looks up all addresses of a host, because one of them may be dead. A JVM setting limits how long
 * it caches them.
 */
@FunctionalInterface
interface Names {
    /** Uses the operating system's resolver. */
    Names SYSTEM = InetAddress::getAllByName;

    /** Looks up the addresses of {@code host}. Blocks. */
    InetAddress[] lookUp(String host) throws UnknownHostException;

    /** The socket address for {@code at}, if that needs no look-up. */
    static Optional<SocketAddress> known(HostPort at, SocketTypes sockets) {
        if (at.socket().isPresent()) {
            return at.socket().map(sockets::at);
        }
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(at.host());
        return literal == null || at.host().indexOf('%') >= 0
                ? Optional.empty()
                : Optional.of(new InetSocketAddress(literal, at.port()));
    }

    /** All socket addresses for {@code at}; empty if the host is unknown. Blocks. */
    default List<SocketAddress> all(HostPort at, SocketTypes sockets) {
        Optional<SocketAddress> known = known(at, sockets);
        if (known.isPresent()) {
            return List.of(known.get());
        }
        List<SocketAddress> all = new ArrayList<>();
        try {
            for (InetAddress address : lookUp(at.host())) {
                all.add(new InetSocketAddress(address, at.port()));
            }
        } catch (UnknownHostException _) {
            return List.of();
        }
        return List.copyOf(all);
    }
}
