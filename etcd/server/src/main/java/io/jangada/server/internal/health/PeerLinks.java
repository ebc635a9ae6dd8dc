// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.network.HostPort;
import io.jangada.network.PeerStats;
import io.jangada.network.tcp.TcpNetwork;
import io.jangada.network.tls.KnownCertificate;
import io.jangada.network.tls.TlsContexts;
import io.jangada.server.internal.health.PeerTrials.Link;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A member's TLS connections to its peers, as {@link PeerTrials} sees them. Thread-safe; never blocks. */
record PeerLinks(TcpNetwork network, TlsContexts tls, Predicate<HostPort> dialsWithTls,
        InstantSource wallClock, LongConsumer asking)
        implements
            PeerTrials.Links {

    /** Each reload of the files creates new {@code contexts}. A certificate leaves {@code valid} when it expires. */
    private record Setup(TlsContexts.Contexts contexts, List<KnownCertificate> valid,
            Map<HostPort, Boolean> usesTlsByAddress) {}

    @Override
    public List<Link> open() {
        return network.stats().stream().filter(PeerStats::isConnected).map(Link::of).toList();
    }

    @Override
    public Object setup() {
        Instant now = wallClock.instant();
        return new Setup(tls.latest(),
                tls.certificates().stream()
                        .filter(one -> !now.isBefore(one.notBefore())
                                && !now.isAfter(one.notAfter()))
                        .toList(),
                network.stats().stream().flatMap(peer -> network.address(peer.id()).stream())
                        .flatMap(peer -> peer.addresses().stream()).distinct()
                        .collect(Collectors.toMap(address -> address, dialsWithTls::test)));
    }

    @Override
    public CompletableFuture<Optional<String>> tryConnection(long peer) {
        return network.tryConnection(peer);
    }

    @Override
    public void askToTry(long peer) {
        asking.accept(peer);
    }
}
