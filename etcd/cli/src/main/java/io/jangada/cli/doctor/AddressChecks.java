// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.doctor;

import io.jangada.server.Preflight;
import io.jangada.server.StartException;
import io.jangada.server.config.Bootstrap;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.InitialClusterState;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.internal.lifecycle.StartRehearsal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a member's ports, and the names by which the members find each other. Before a first start, it also asks the other members, as the
 * start would. Blocks for the DNS and for their answers.
 */
final class AddressChecks {
    private final Preflight preflight;
    private final ServerConfig config;
    private final boolean isFirstStart;

    /** @param isFirstStart whether the member will use the flags for the initial cluster */
    AddressChecks(Preflight preflight, boolean isFirstStart) {
        this.preflight = preflight;
        this.config = preflight.config();
        this.isFirstStart = isFirstStart;
    }

    List<Finding> run() {
        List<Finding> names = names();
        // With a wrong name, the questions would go to the wrong machine.
        boolean canAsk = isFirstStart && names.stream().allMatch(
                one -> one.level() == Finding.Level.OK || one.check().equals("quorum"));
        return Stream.of(ports(), names, canAsk ? joining() : List.<Finding>of())
                .flatMap(List::stream).toList();
    }

    private List<Finding> joining() {
        try {
            var _ = preflight.peerCertificate();
            new StartRehearsal(preflight.config()).checkJoining();
            return List.of(
                    Finding.ok("cluster", "no peer or discovery registry rejected this member"));
        } catch (IOException | CertificateException _) {
            return List.of(); // The check of the certificates reports it, and nobody would answer.
        } catch (StartException refused) {
            return List.of(StartChecks.refusal("cluster", refused));
        }
    }

    private List<Finding> ports() {
        List<ServerUrl> urls = Stream.of(config.listenPeerUrls(), config.listenClientUrls(),
                config.http().listenClientHttpUrls(), config.http().listenMetricsUrls())
                .flatMap(List::stream).toList();
        return Findings.or(urls.stream().flatMap(url -> preflight.obstacle(url).stream()
                .map(why -> Finding.problem("ports", "cannot listen at " + url + ": " + why,
                        "Choose an address of this machine and a free port; ss -ltnp shows the"
                                + " ports in use.")))
                .toList(), Finding.ok("ports", "the member can listen at " + urls));
    }

    private List<Finding> names() {
        List<ServerUrl> peers = !isFirstStart
                ? List.of()
                : Stream.concat(config.initialAdvertisePeerUrls().stream(),
                        config.initialCluster().values().stream().flatMap(List::stream)).toList();
        Map<ServerUrl, Optional<InetAddress>> addresses = new LinkedHashMap<>();
        Stream.concat(config.advertiseClientUrls().stream(), peers.stream())
                .filter(url -> !url.isSocket())
                .forEach(url -> addresses.computeIfAbsent(url, AddressChecks::lookUp));
        boolean spansMachines = peers.stream()
                .flatMap(url -> addresses.getOrDefault(url, Optional.empty()).stream())
                .anyMatch(at -> !at.isLoopbackAddress() && !at.isAnyLocalAddress());
        List<Finding> found = new ArrayList<>();
        addresses.forEach((url, address) -> name(url, address.orElse(null), spansMachines)
                .ifPresent(found::add));
        // With an unknown name, this check would wait for it as long as a start does.
        if (isFirstStart && addresses.values().stream().allMatch(Optional::isPresent)) {
            initialCluster().ifPresent(found::add);
        }
        return Findings.or(found,
                Finding.ok("names", "the host names of all advertised URLs resolve"));
    }

    private static Optional<InetAddress> lookUp(ServerUrl url) {
        try {
            return Optional.of(InetAddress.getByName(url.host()));
        } catch (UnknownHostException _) {
            return Optional.empty();
        }
    }

    private static Optional<Finding> name(ServerUrl url, @Nullable InetAddress address,
            boolean spansMachines) {
        if (address == null) {
            return Optional.of(Finding.warning("names", "cannot resolve the host name of " + url,
                    "Correct the name, or add it to the DNS. The members keep retrying until it resolves."));
        }
        boolean isLocal = address.isLoopbackAddress() || address.isAnyLocalAddress();
        return isLocal && spansMachines
                ? Optional.of(Finding.warning("names",
                        url + " resolves to " + address.getHostAddress()
                                + ", which other machines cannot reach",
                        "Advertise an address of this machine that the other machines can reach."))
                : Optional.empty();
    }

    private Optional<Finding> initialCluster() {
        try {
            config.checkFirstStart();
        } catch (ConfigException invalid) {
            return Optional.of(StartChecks.invalid(invalid));
        }
        int count = config.initialCluster().size();
        boolean founds = config.initialClusterState() == InitialClusterState.NEW
                && config.bootstrap() instanceof Bootstrap.InitialCluster;
        return founds && count % 2 == 0
                ? Optional.of(ClusterChecks.evenVoters(count))
                : Optional.empty();
    }
}
