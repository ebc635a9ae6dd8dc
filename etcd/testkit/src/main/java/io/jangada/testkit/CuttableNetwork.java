// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit;

import io.jangada.network.ListenException;
import io.jangada.network.Network;
import io.jangada.network.NetworkListener;
import io.jangada.network.PeerAddress;
import io.jangada.network.PeerStats;
import io.jangada.network.SnapshotOffer;
import io.jangada.network.SnapshotSink;
import io.jangada.network.SnapshotSource;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * A member's network that can be cut. It silently drops messages to peers behind a cut.
 * Thread-safe.
 *
 * <p>Members introduce themselves when they connect. A message before that seems to come from an
 * earlier run of the sender. So if a connection is made during a cut, it carries no messages until
 * the cut has ended and the member has been notified of the connection.
 *
 * @param unmet the peers with such a connection
 */
record CuttableNetwork(Network network, long self, Links links,
        Set<Long> unmet) implements Network {

    CuttableNetwork(Network network, long self, Links links) {
        this(network, self, links, ConcurrentHashMap.newKeySet());
    }

    @Override
    public void start(NetworkListener listener) throws ListenException {
        network.start(new Meeting(listener));
    }

    private boolean isOpen(long peer) {
        return !links.isCut(self, peer) && !unmet.contains(peer);
    }

    @Override
    public void send(long group, Message message) {
        if (isOpen(message.to())) {
            network.send(group, message);
        }
    }

    @Override
    public void sendNote(long peer, Bytes note) {
        if (!links.isCut(self, peer)) {
            network.sendNote(peer, note);
        }
    }

    @Override
    public void sendSnapshot(long group, Message.InstallSnapshot message, SnapshotSource source,
            Consumer<Boolean> delivered) {
        if (!isOpen(message.to())) {
            Thread.ofPlatform().daemon().name("testkit-snapshot").start(() -> {
                source.close();
                delivered.accept(false);
            });
        } else {
            network.sendSnapshot(group, message, source, delivered);
        }
    }

    @Override
    public void addPeer(PeerAddress peer) {
        network.addPeer(peer);
    }

    @Override
    public void updatePeer(PeerAddress peer) {
        network.updatePeer(peer);
    }

    @Override
    public void removePeer(long peer) {
        network.removePeer(peer);
    }

    @Override
    public void forgetPeer(long peer) {
        network.forgetPeer(peer);
    }

    @Override
    public List<PeerStats> stats() {
        return network.stats();
    }

    @Override
    public boolean isConnected(long peer) {
        return isOpen(peer) && network.isConnected(peer);
    }

    @Override
    public boolean isCongested(long peer) {
        return network.isCongested(peer);
    }

    @Override
    public void close() {
        network.close();
    }

    /** Notifies {@code listener} of a connection once it can be used. */
    private final class Meeting implements NetworkListener {
        private final NetworkListener listener;

        Meeting(NetworkListener listener) {
            this.listener = listener;
        }

        @Override
        public void connected(long peer) {
            unmet.add(peer);
            links.meet(self, peer, () -> {
                listener.connected(peer);
                unmet.remove(peer);
            });
        }

        @Override
        public void gone(long peer) {
            if (!links.isCut(self, peer) && !links.isCut(peer, self)) {
                listener.gone(peer);
            }
        }

        @Override
        public boolean receive(long group, Message message) {
            return listener.receive(group, message);
        }

        @Override
        public void unreachable(long group, long peer) {
            listener.unreachable(group, peer);
        }

        @Override
        public void dropped(long group, Message message) {
            listener.dropped(group, message);
        }

        @Override
        public void note(long from, Bytes note, Consumer<Bytes> reply) {
            listener.note(from, note, reply);
        }

        @Override
        public Optional<Bytes> roster(long group) {
            return listener.roster(group);
        }

        @Override
        public void removedBy(long peer) {
            listener.removedBy(peer);
        }

        @Override
        public Optional<SnapshotSink> openSnapshot(long group, long from, SnapshotOffer offer)
                throws IOException {
            return listener.openSnapshot(group, from, offer);
        }
    }
}
