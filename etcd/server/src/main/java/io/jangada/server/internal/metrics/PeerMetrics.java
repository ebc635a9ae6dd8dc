// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import io.jangada.network.Network;
import io.jangada.network.PeerStats;
import io.jangada.network.PeerStats.RoundTrips;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.function.ToLongFunction;

/**
 * The metrics of the connections to a member's peers. The network has the figures, and they are read when the metrics are. Immutable.
 *
 * @param registry of the metrics
 * @param network has the figures
 * @param self this member's ID, in etcd's form
 */
record PeerMetrics(PrometheusRegistry registry, Network network, String self) {

    private static final double NANOS_PER_SECOND = 1e9;

    void register() {
        counter("etcd_network_peer_sent_bytes_total", "Bytes sent to a peer.", "To",
                peer -> peer.sent().bytes());
        counter("etcd_network_peer_sent_failures_total",
                "Messages dropped because the peer was unreachable or slow.",
                "To", peer -> peer.dropped().messages());
        counter("etcd_network_peer_received_bytes_total", "Bytes received from a peer.", "From",
                peer -> peer.received().bytes());
        counter("etcd_network_peer_received_failures_total",
                "Incoming peer messages dropped under overload.", "From",
                peer -> peer.refused().messages());
        GaugeWithCallback.builder().name("etcd_network_active_peers")
                .help("1 for each connected peer.").labelNames("Local", "Remote")
                .callback(gauge -> network.stats().forEach(
                        peer -> gauge.call(peer.isConnected() ? 1 : 0, self, id(peer))))
                .register(registry);
        GaugeWithCallback.builder().name("etcd_network_known_peers")
                .help("1 for each known member, including this one.")
                .labelNames("Local", "Remote")
                .callback(gauge -> {
                    gauge.call(1, self, self);
                    network.stats().forEach(peer -> gauge.call(1, self, id(peer)));
                }).register(registry);
        CounterWithCallback.builder().name("etcd_network_disconnected_peers_total")
                .help("Peer disconnections.")
                .labelNames("Local", "Remote")
                .callback(counter -> network.stats().forEach(peer -> counter.call(
                        (double) (peer.connection().connects() - (peer.isConnected() ? 1 : 0)),
                        self,
                        id(peer))))
                .register(registry);
        registry.register(new Times());
    }

    private void counter(String name, String help, String label,
            ToLongFunction<PeerStats> figure) {
        CounterWithCallback.builder().name(name).help(help).labelNames(label)
                .callback(counter -> network.stats().forEach(
                        peer -> counter.call((double) figure.applyAsLong(peer), id(peer))))
                .register(registry);
    }

    private static String id(PeerStats peer) {
        return Long.toHexString(peer.id());
    }

    private final class Times implements Collector {
        private static final String NAME = "etcd_network_peer_round_trip_time_seconds";

        @Override
        public MetricSnapshot collect() {
            HistogramSnapshot.Builder all = HistogramSnapshot.builder().name(NAME)
                    .help("Peer round-trip time.");
            network.stats().forEach(peer -> all.dataPoint(
                    HistogramDataPointSnapshot.builder().labels(Labels.of("To", id(peer)))
                            .classicHistogramBuckets(buckets(peer.roundTrips()))
                            .sum(peer.roundTrips().nanos() / NANOS_PER_SECOND).build()));
            return all.build();
        }

        private static ClassicHistogramBuckets buckets(RoundTrips told) {
            ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
            double bound = RoundTrips.LEAST_NANOS / NANOS_PER_SECOND;
            for (int i = 0; i < RoundTrips.BOUNDS; i++) {
                buckets.bucket(bound, told.counts().get(i));
                bound *= 2;
            }
            return buckets.bucket(Double.POSITIVE_INFINITY, told.counts().getLast()).build();
        }
    }
}
