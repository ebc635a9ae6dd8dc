// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The network between the members. It listens at each member's peer port, and passes the connections on to that member. So the demo can
 * cut a member off without the rights of root.
 *
 * <p>One thread at a time may call the methods. Each method returns when it has taken effect.
 */
final class PeerRelay {
    private final Loopback sockets = new Loopback("demo-relay");
    /** The open peer ports, by the name of their member. */
    private final Map<String, Channel> ports = new HashMap<>();

    /* Only the loop uses these three. */
    private final Set<String> cutOff = new HashSet<>();
    /** The names of the members by their IDs. A connection to a member's port tells that member's ID. */
    private final Map<Long, String> names = new HashMap<>();
    private final Set<RelayedConnection> connections = new HashSet<>();

    /** Opens the peer port of {@code member}. */
    void open(MemberSetup member) throws IOException {
        ports.put(member.name(),
                sockets.listen(member.peerPort(), dialler -> accept(dialler, member)));
    }

    private void accept(Channel dialler, MemberSetup target) {
        var connection = new RelayedConnection(dialler, new RelayedConnection.Way() {
            @Override
            public ChannelFuture connect(ChannelHandler handler) {
                return sockets.connect(target.listenPeerPort(), handler);
            }

            @Override
            public void leadsTo(long id) {
                names.put(id, target.name());
            }

            @Override
            public boolean isCut(long from) {
                return cutOff.contains(target.name())
                        || cutOff.contains(names.getOrDefault(from, ""));
            }

            @Override
            public void closed(RelayedConnection both) {
                connections.remove(both);
            }
        });
        connections.add(connection);
        connection.start();
    }

    /** Closes the peer port of {@code member}, if it is open. The port then refuses connections, as that of a dead process does. */
    void close(MemberSetup member) {
        Channel port = ports.remove(member.name());
        if (port != null) {
            port.close().syncUninterruptibly();
        }
    }

    /** From now on, loses everything that {@code member} sends or should receive. */
    void cutOff(MemberSetup member) {
        onLoop(() -> cutOff.add(member.name()));
    }

    /** Undoes {@link #cutOff}, if {@code member} is cut off. */
    void reconnect(MemberSetup member) {
        onLoop(() -> {
            cutOff.remove(member.name());
            List.copyOf(connections).forEach(RelayedConnection::closeIfCutHasEnded);
        });
    }

    private void onLoop(Runnable task) {
        sockets.loop().submit(task).syncUninterruptibly();
    }
}
