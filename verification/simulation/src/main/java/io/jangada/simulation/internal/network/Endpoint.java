// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.network;

import io.jangada.network.ListenException;
import io.jangada.network.Network;
import io.jangada.network.NetworkListener;
import io.jangada.network.PeerAddress;
import io.jangada.network.PeerStats;
import io.jangada.network.SnapshotSource;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One process's end of the network. It passes every call on, and lets the simulator tell the process
 * that a peer is {@linkplain NetworkListener#gone gone}, whether that is true or not.
 */
final class Endpoint implements Network {
    private final Network network;
    private final LongPredicate isCongested;
    private final LongConsumer sends;
    private @Nullable NetworkListener listener;

    /** @param sends gets the group of each message, just before the network takes the message */
    Endpoint(Network network, LongPredicate isCongested, LongConsumer sends) {
        this.sends = sends;
        this.isCongested = isCongested;
        this.network = network;
    }

    /** Tells this process, if it still runs, that the process of {@code peer} has ended. */
    void reportGone(long peer) {
        if (listener != null) {
            listener.gone(peer);
        }
    }

    @Override
    public void start(NetworkListener started) throws ListenException {
        listener = started;
        network.start(started);
    }

    @Override
    public void send(long group, Message message) {
        sends.accept(group);
        network.send(group, message);
    }

    @Override
    public void sendNote(long peer, Bytes note) {
        network.sendNote(peer, note);
    }

    @Override
    public void sendSnapshot(long group, Message.InstallSnapshot message, SnapshotSource source,
            Consumer<Boolean> delivered) {
        sends.accept(group);
        network.sendSnapshot(group, message, source, delivered);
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
    public List<PeerStats> stats() {
        return network.stats();
    }

    @Override
    public boolean isConnected(long peer) {
        return network.isConnected(peer);
    }

    @Override
    public boolean isCongested(long peer) {
        return isCongested.test(peer);
    }

    @Override
    public void close() {
        listener = null;
        network.close();
    }
}
