// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.hosts;

import io.jangada.network.Courier;
import io.jangada.network.HostPort;
import io.jangada.network.LoopbackHub;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.Member;
import io.jangada.simulation.internal.kit.Testbed;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The network of a {@link SimCluster}. As with TCP, a connection keeps the order of its messages, and loses them when it breaks. */
public final class Links {
    /** Sees each Raft message twice: when it leaves, and when it arrives. */
    public interface Tap {
        void sent(long from, long group, Message message);

        default void arrived(long group, Message message) {}
    }

    private record Link(long from, long to) {}

    private static final class Connection {
        final Queue<Runnable> inFlight = new ArrayDeque<>();
    }

    final LoopbackHub hub = new LoopbackHub(this::carry);
    private final Testbed bed;
    private final List<Link> all;
    private final List<Tap> taps = new ArrayList<>();
    private final Map<Long, Integer> ports = new TreeMap<>();
    private final Map<Long, Duration> distances = new TreeMap<>();
    private final Map<Link, Connection> connections = new HashMap<>();
    /** These hosts reach only each other. */
    private final Set<Long> partitioned = new TreeSet<>();
    /** These hosts reach no other host. */
    private final Set<Long> isolated = new TreeSet<>();
    /** The two ends of one more link that is cut; empty if there is none. */
    private List<Long> cutEnds = List.of();
    private boolean locates = true;
    private long sendingGroup;

    Links(Testbed bed, List<Long> hosts) {
        this.bed = bed;
        all = hosts.stream().flatMap(from -> hosts.stream().map(to -> new Link(from, to)))
                .filter(link -> link.from() != link.to()).toList();
    }

    /** The network for a process of {@code host}. */
    public AddressedNetwork network(long host) {
        return new AddressedNetwork(this, host, bed.wires);
    }

    public void tap(Tap tap) {
        taps.add(tap);
    }

    /** Names the group of the next message, which the hub does not tell its courier. */
    void sends(long group) {
        sendingGroup = group;
    }

    private void carry(Courier.Parcel parcel, Runnable deliver, Runnable lose) {
        long group = sendingGroup;
        Optional<Message> message = parcel.message();
        message.ifPresent(one -> taps.forEach(tap -> tap.sent(parcel.from(), group, one)));
        Link link = new Link(parcel.from(), parcel.to());
        Connection connection = connections.computeIfAbsent(link, _ -> new Connection());
        connection.inFlight.add(() -> {
            if (connections.get(link) == connection) {
                message.ifPresent(one -> taps.forEach(tap -> tap.arrived(group, one)));
                deliver.run();
            } else {
                lose.run();
            }
        });
        bed.wires.schedule(() -> connection.inFlight.remove().run(),
                Testbed.LATENCY_NANOS + distanceNanos(link.from()) + distanceNanos(link.to()));
    }

    private long distanceNanos(long host) {
        return distances.getOrDefault(host, Duration.ZERO).toNanos();
    }

    public void distance(long host, Duration oneWay) {
        bed.tell("host " + host + " is " + oneWay.toMillis() + " ms away");
        distances.put(host, oneWay);
    }

    /** {@code host} with its present address. */
    public Member member(long host) {
        return new Member(host, List.of(address(host)));
    }

    HostPort address(long host) {
        return new HostPort("host" + host, ports.getOrDefault(host, 1));
    }

    /** For a host that is down. */
    public void changeAddress(long host) {
        ports.put(host, address(host).port() + 1);
    }

    /** Whether a host can try an address. Without that, nothing protects against a wrong one. */
    public boolean locates() {
        return locates;
    }

    /** Makes this a network like the server's, or an application's own. */
    public void neverLocate() {
        locates = false;
    }

    /** Drops the messages that are on their way from or to {@code host}. */
    void reset(long host) {
        connections.keySet().removeIf(link -> link.from() == host || link.to() == host);
    }

    public boolean isPartitioned(long host) {
        return partitioned.contains(host) || isolated.contains(host);
    }

    /** Lets {@code host} reach only the other hosts that this method has partitioned. */
    public void partition(long host) {
        if (partitioned.add(host)) {
            rewire("host " + host + " is partitioned");
        }
    }

    public void isolate(long host) {
        if (isolated.add(host)) {
            rewire("host " + host + " is isolated");
        }
    }

    public void reconnect(long host) {
        if (isPartitioned(host)) {
            partitioned.remove(host);
            isolated.remove(host);
            rewire("host " + host + " is reconnected");
        }
    }

    /** Cuts one link, and restores the link of the previous call. */
    public void cutLink(long one, long other) {
        cutEnds = List.of(one, other);
        rewire("the cut link is " + cutEnds);
    }

    public void restoreLink() {
        if (!cutEnds.isEmpty()) {
            cutEnds = List.of();
            rewire("the cut link is restored");
        }
    }

    private void rewire(String event) {
        bed.tell(event);
        List<Link> before = all.stream().filter(link -> hub.isCut(link.from(), link.to())).toList();
        hub.healLinks();
        for (Link link : all) {
            if (isCut(link.from(), link.to())) {
                hub.cut(link.from(), link.to());
                hub.disconnect(link.from(), link.to());
                connections.remove(link);
            } else if (before.contains(link)) {
                hub.connect(link.from(), link.to());
            }
        }
    }

    private boolean isCut(long from, long to) {
        return partitioned.contains(from) != partitioned.contains(to) || isolated.contains(from)
                || isolated.contains(to) || (cutEnds.contains(from) && cutEnds.contains(to));
    }
}
