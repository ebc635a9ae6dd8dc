// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.loops.GroupClock;
import io.jangada.raftnode.peers.Peers.Peer;
import io.jangada.raftnode.protocol.internal.PeerMessage.HostHeartbeat;
import io.jangada.raftnode.protocol.internal.Row;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which groups run on which peers, and who leads them. One {@link HeartbeatExchange} with each peer stands for all groups that
 * the two hosts share, so idle groups can sleep (ADR 24).
 *
 * <p>A host with one group would gain nothing. So it takes part only once it has a second group, or gets a peer's heartbeat.
 *
 * <p>Belongs to the node loop, except {@link #receive}.
 */
public final class Heartbeats {
    /** Learns that {@link #row} has changed. */
    public interface Listener {
        void rowChanged(long peer, long group);
    }

    private record Arrival(long peer, HostHeartbeat heartbeat) {}

    private final Peers peers;
    private final EventLoop nodeLoop;
    private final GroupClock clock;
    private final Listener listener;
    /** Filled by the network's threads. Each tick empties it first, so a backlog of the node loop does not look like silence. */
    private final Queue<Arrival> arrivals = new ConcurrentLinkedQueue<>();
    private long lastTableId;
    private boolean isOn;

    /**
     * Heartbeats that are still off.
     *
     * @param clock the heartbeats check it for suspensions, since sleeping groups do not
     * @param run a random number for this run of the member
     */
    public Heartbeats(Peers peers, EventLoop nodeLoop, GroupClock clock, long run,
            Listener listener) {
        this.peers = peers;
        this.nodeLoop = nodeLoop;
        this.clock = clock;
        this.listener = listener;
        lastTableId = run;
    }

    /** Records that this host has several groups. */
    public void turnOn() {
        isOn = true;
    }

    /** Whether this host exchanges heartbeats. Until then, its group does not sleep. */
    public boolean isOn() {
        return isOn;
    }

    /** Takes the heartbeat of {@code peer}. */
    public void receive(long peer, HostHeartbeat heartbeat) {
        arrivals.add(new Arrival(peer, heartbeat));
        nodeLoop.executeInPlace(this::takeArrivals);
    }

    private void takeArrivals() {
        for (Arrival next = arrivals.poll(); next != null; next = arrivals.poll()) {
            isOn = true;
            HostHeartbeat heartbeat = next.heartbeat();
            change(next.peer(), exchange -> exchange.receive(heartbeat));
        }
    }

    /** Records that the process of {@code peer} has ended. */
    public void gone(long peer) {
        HeartbeatExchange exchange = exchange(peer);
        if (exchange != null) {
            exchange.gone();
        }
    }

    /** The part of a peer in {@code group}. Without heartbeats between the hosts, it always waits for those of the leader. */
    public Row row(long id, long group) {
        Peer peer = peers.find(id);
        if (!isOn) {
            return Row.WAITS;
        }
        return peer == null || peer.heartbeats == null ? Row.ABSENT : peer.heartbeats.row(group);
    }

    /** The peers that say that they run {@code group}, in a new set. */
    public Set<Long> peersWith(long group) {
        Set<Long> with = new TreeSet<>();
        peers.forEach((id, peer) -> {
            if (peer.heartbeats != null && !peer.heartbeats.row(group).isAbsent()) {
                with.add(id);
            }
        });
        return with;
    }

    /** Gives {@code action} each peer with each group that it ran when this host last heard it. */
    public void forEachRow(Listener action) {
        peers.forEach((id, peer) -> {
            if (peer.heartbeats != null) {
                peer.heartbeats.groups().forEach(group -> action.rowChanged(id, group));
            }
        });
    }

    /** For how long this host has not heard {@code peer}. */
    public long silentNanos(long peer) {
        HeartbeatExchange exchange = exchange(peer);
        return exchange == null ? 0 : exchange.silentNanos();
    }

    /** Tells {@code peer} this member's part in a group. */
    public void tell(long peer, GroupConfig group, Row row) {
        change(peer, exchange -> exchange.tell(group, row));
    }

    private @Nullable HeartbeatExchange exchange(long id) {
        Peer peer = peers.find(id);
        return peer == null ? null : peer.heartbeats;
    }

    /* Starts the exchange if it is new, and restarts its timer if the change has altered the interval. */
    private void change(long id, Consumer<HeartbeatExchange> change) {
        Peer peer = peers.add(id);
        HeartbeatExchange exchange = peer.heartbeats;
        long intervalNanos = exchange == null ? 0 : exchange.intervalNanos();
        if (exchange == null) {
            exchange = new HeartbeatExchange(nodeLoop, heartbeat -> peers.send(id, heartbeat),
                    new SentRows(() -> ++lastTableId), group -> listener.rowChanged(id, group));
            peer.heartbeats = exchange;
        }
        change.accept(exchange);
        if (exchange.intervalNanos() != intervalNanos) {
            schedule(peer, exchange, exchange.intervalNanos());
        }
    }

    /* Ticks fall on multiples of the interval, so the loop wakes once for all peers. */
    private void schedule(Peer peer, HeartbeatExchange exchange, long intervalNanos) {
        nodeLoop.schedule(() -> tick(peer, exchange, intervalNanos),
                intervalNanos - Math.floorMod(clock.nanos(), intervalNanos));
    }

    private void tick(Peer peer, HeartbeatExchange exchange, long intervalNanos) {
        takeArrivals();
        if (exchange.intervalNanos() != intervalNanos) {
            return; // A timer with a shorter interval has taken over.
        }
        if (exchange.isUnused()) {
            peer.heartbeats = null;
            exchange.gone();
            return;
        }
        exchange.tick();
        schedule(peer, exchange, intervalNanos);
    }
}
