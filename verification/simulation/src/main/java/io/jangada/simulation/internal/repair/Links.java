// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.repair;

import io.jangada.network.Courier;
import io.jangada.network.LoopbackHub;
import io.jangada.simulation.internal.kit.Testbed;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The network of a {@link RepairRun}. As with TCP, a connection keeps the order of its messages, and loses them when it breaks. */
final class Links {
    private record Link(long from, long to) {}

    private static final class Connection {
        final Queue<Runnable> inFlight = new ArrayDeque<>();
    }

    final LoopbackHub hub = new LoopbackHub(this::carry);
    private final Testbed bed;
    private final List<Link> all;
    private final Map<Long, Duration> distances = new TreeMap<>();
    private final Map<Link, Connection> connections = new HashMap<>();
    /** These hosts reach only each other. */
    private final Set<Long> partitioned = new TreeSet<>();
    /** The two ends of one more link that is cut; empty if there is none. */
    private List<Long> cutEnds = List.of();

    Links(Testbed bed, List<Long> hosts) {
        this.bed = bed;
        all = hosts.stream().flatMap(from -> hosts.stream().map(to -> new Link(from, to)))
                .filter(link -> link.from() != link.to()).toList();
    }

    private void carry(Courier.Parcel parcel, Runnable deliver, Runnable lose) {
        Link link = new Link(parcel.from(), parcel.to());
        Connection connection = connections.computeIfAbsent(link, _ -> new Connection());
        connection.inFlight.add(() -> (connections.get(link) == connection ? deliver : lose).run());
        bed.wires.schedule(() -> connection.inFlight.remove().run(),
                Testbed.LATENCY_NANOS + distanceNanos(link.from()) + distanceNanos(link.to()));
    }

    private long distanceNanos(long host) {
        return distances.getOrDefault(host, Duration.ZERO).toNanos();
    }

    void distance(long host, Duration oneWay) {
        bed.tell("host " + host + " is " + oneWay.toMillis() + " ms away");
        distances.put(host, oneWay);
    }

    /** Drops the messages that are on their way from or to {@code host}. */
    void reset(long host) {
        connections.keySet().removeIf(link -> link.from() == host || link.to() == host);
    }

    boolean isPartitioned(long host) {
        return partitioned.contains(host);
    }

    void partition(long host) {
        if (partitioned.add(host)) {
            rewire("host " + host + " is partitioned");
        }
    }

    void reconnect(long host) {
        if (partitioned.remove(host)) {
            rewire("host " + host + " is reconnected");
        }
    }

    /** Cuts one link, and restores the link of the previous call. */
    void cutLink(long one, long other) {
        cutEnds = List.of(one, other);
        rewire("the cut link is " + cutEnds);
    }

    void restoreLink() {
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
            if (isPartitioned(link.from()) != isPartitioned(link.to())
                    || (cutEnds.contains(link.from()) && cutEnds.contains(link.to()))) {
                hub.cut(link.from(), link.to());
                hub.disconnect(link.from(), link.to());
                connections.remove(link);
            } else if (before.contains(link)) {
                hub.connect(link.from(), link.to());
            }
        }
    }
}
