// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.client.internal.HostAddress;
import io.jangada.client.internal.Placement;
import io.jangada.network.HostPort;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * All hosts that a client knows: its seeds, the other addresses of their names, and those that replies have named. Belongs to the client's
 * loop.
 */
final class Hosts {
    private final Dialer dialer;
    private final Set<HostPort> seeds;
    /** In the order in which to search them. */
    private final LinkedHashMap<HostPort, Host> byAddress = new LinkedHashMap<>();
    private final Map<Long, Host> byMember = new HashMap<>();
    /** By seed, the hosts at the other addresses of its name. */
    private final Map<HostPort, Map<InetAddress, Host>> behindSeeds = new LinkedHashMap<>();
    private final Set<HostPort> lookingUp = new HashSet<>();

    Hosts(Dialer dialer, List<HostPort> seeds) {
        this.dialer = dialer;
        this.seeds = Set.copyOf(seeds);
        seeds.forEach(seed -> byAddress.put(seed, new Host(seed, null, dialer)));
    }

    boolean isSeed(Host host) {
        return seeds.contains(host.address());
    }

    List<Host> all() {
        return Stream
                .concat(byAddress.values().stream(),
                        behindSeeds.values().stream().flatMap(others -> others.values().stream()))
                .toList();
    }

    /**
     * Records that {@code host} could not serve a request. If it is a seed, its name may lead to further hosts, as a headless service does.
     */
    private void widen(Host host) {
        HostPort seed = host.address();
        Optional<InetAddress> used = host.remote();
        if (seeds.contains(seed) && byAddress.get(seed) == host && used.isPresent()
                && lookingUp.add(seed)) {
            dialer.lookUp(seed, all -> {
                lookingUp.remove(seed);
                Map<InetAddress, Host> others = behindSeeds.computeIfAbsent(seed,
                        _ -> new LinkedHashMap<>());
                others.entrySet().removeIf(other -> !all.contains(other.getKey())
                        && !other.getValue().hasConnection());
                // An address of the other IP version usually leads to a host that has one of this version too.
                all.stream().filter(
                        one -> one.getClass() == used.get().getClass() && !one.equals(used.get()))
                        .forEach(one -> others.computeIfAbsent(one,
                                pinned -> new Host(seed, pinned, dialer)));
            });
        }
    }

    /** The host of {@code member}. An open connection counts even if it uses another name, as that to a seed may. */
    Host of(HostAddress member) {
        Host connected = byMember.get(member.memberId());
        if (connected != null && connected.memberId() == member.memberId()) {
            return connected;
        }
        return at(member.address());
    }

    Host at(HostPort address) {
        if (byAddress.size() >= Placement.HOSTS_MAX && !byAddress.containsKey(address)) {
            forgetOne();
        }
        return byAddress.computeIfAbsent(address, _ -> new Host(address, null, dialer));
    }

    private void forgetOne() {
        all().reversed().stream()
                .filter(host -> !host.hasConnection() && !isSeed(host))
                .findFirst().ifPresent(host -> {
                    byAddress.remove(host.address());
                    byMember.values().removeIf(host::equals);
                });
    }

    /** Records that {@code from} has replied, and has named {@code others}. */
    void learn(Host from, List<HostAddress> others) {
        byMember.put(from.memberId(), from);
        others.forEach(this::of);
    }

    /** Moves {@code host} to the end of the search. */
    void avoid(Host host) {
        widen(host);
        if (byAddress.remove(host.address(), host)) {
            byAddress.put(host.address(), host);
        }
    }
}
