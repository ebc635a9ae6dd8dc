// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.hosts;

import static java.util.Objects.requireNonNull;

import io.jangada.network.HostPort;
import io.jangada.network.ListenException;
import io.jangada.network.LoopbackHub;
import io.jangada.network.Network;
import io.jangada.network.NetworkListener;
import io.jangada.network.PeerAddress;
import io.jangada.network.PeerStats;
import io.jangada.network.SnapshotSource;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A member's network in a {@link LoopbackHub} that reaches a peer only at the right address. The hub itself ignores addresses. */
public final class AddressedNetwork implements Network {
    private final long member;
    private final Links links;
    private final Executor executor;
    private final Map<Long, List<HostPort>> addresses = new TreeMap<>();
    private LoopbackHub hub;
    private Network network;
    private @Nullable NetworkListener listener;

    AddressedNetwork(Links links, long member, Executor executor) {
        this.links = links;
        this.member = member;
        this.executor = executor;
        hub = links.hub;
        network = hub.join(member, executor);
    }

    /** Moves the started member to {@code next}, and returns the hub that it has left. */
    LoopbackHub moveTo(LoopbackHub next) {
        LoopbackHub left = hub;
        network.close();
        hub = next;
        network = next.join(member, executor);
        try {
            network.start(requireNonNull(listener));
        } catch (ListenException impossible) {
            throw new IllegalStateException(impossible);
        }
        return left;
    }

    /** The addresses that this network tries for {@code peer}. */
    public List<HostPort> addressesOf(long peer) {
        return addresses.getOrDefault(peer, List.of());
    }

    private boolean finds(long peer) {
        return addressesOf(peer).contains(links.address(peer));
    }

    @Override
    public void start(NetworkListener listener) throws ListenException {
        this.listener = listener;
        network.start(listener);
    }

    @Override
    public void send(long group, Message message) {
        if (finds(message.to())) {
            links.sends(group);
            network.send(group, message);
        }
    }

    @Override
    public void sendNote(long peer, Bytes note) {
        if (finds(peer)) {
            network.sendNote(peer, note);
        }
    }

    @Override
    public void sendSnapshot(long group, Message.InstallSnapshot message, SnapshotSource source,
            Consumer<Boolean> delivered) {
        if (finds(message.to())) {
            links.sends(group);
            network.sendSnapshot(group, message, source, delivered);
        } else {
            source.close();
            delivered.accept(false);
        }
    }

    @Override
    public void addPeer(PeerAddress peer) {
        updatePeer(peer);
    }

    @Override
    public void updatePeer(PeerAddress peer) {
        boolean hadFound = finds(peer.id());
        addresses.put(peer.id(), peer.addresses());
        network.updatePeer(peer);
        if (!hadFound && finds(peer.id())) { // A new connection begins with an introduction.
            hub.disconnect(member, peer.id());
            hub.connect(member, peer.id());
        }
    }

    @Override
    public void removePeer(long peer) {
        forgetPeer(peer);
        network.removePeer(peer);
    }

    @Override
    public void forgetPeer(long peer) {
        addresses.remove(peer);
    }

    @Override
    public CompletableFuture<Optional<HostPort>> locate(PeerAddress peer) {
        if (!links.locates()) {
            return Network.super.locate(peer);
        }
        return CompletableFuture.supplyAsync(
                () -> Optional.of(links.address(peer.id())).filter(peer.addresses()::contains)
                        .filter(_ -> peer.id() == member || network.isConnected(peer.id())),
                executor);
    }

    /** Lists the peers that have an address, as the TCP network does. It counts no traffic. */
    @Override
    public List<PeerStats> stats() {
        var unknown = new PeerStats.Connection(Optional.empty(), 0, "");
        PeerStats.Traffic none = PeerStats.Traffic.NONE;
        return addresses.keySet().stream()
                .map(peer -> new PeerStats(peer, unknown, none, none, none, none, none)).toList();
    }

    @Override
    public boolean isConnected(long peer) {
        return finds(peer) && network.isConnected(peer);
    }

    @Override
    public void close() {
        network.close();
    }
}
