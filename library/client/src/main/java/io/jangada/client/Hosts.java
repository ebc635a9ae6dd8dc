// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.client.internal.HostAddress;
import io.jangada.client.internal.Placement;
import io.jangada.network.HostPort;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** All hosts that a client knows: its seeds, and those that replies have named. Belongs to the client's loop. */
final class Hosts {
    private final Dialer dialer;
    private final Set<HostPort> seeds;
    /** In the order in which to search them. */
    private final LinkedHashMap<HostPort, Host> byAddress = new LinkedHashMap<>();
    private final Map<Long, Host> byMember = new HashMap<>();

    Hosts(Dialer dialer, List<HostPort> seeds) {
        this.dialer = dialer;
        this.seeds = Set.copyOf(seeds);
        seeds.forEach(seed -> byAddress.put(seed, new Host(seed, dialer)));
    }

    List<Host> all() {
        return List.copyOf(byAddress.values());
    }

    /** The host of {@code member}. An open connection counts even if it uses another name, as that to a seed may. */
    Host of(HostAddress member) {
        Host connected = byMember.get(member.memberId());
        if (connected != null && connected.memberId() == member.memberId()) {
            return connected;
        }
        if (byAddress.size() >= Placement.HOSTS_MAX && !byAddress.containsKey(member.address())) {
            forgetOne();
        }
        return byAddress.computeIfAbsent(member.address(), address -> new Host(address, dialer));
    }

    private void forgetOne() {
        all().reversed().stream()
                .filter(host -> !host.hasConnection() && !seeds.contains(host.address()))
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
        if (byAddress.remove(host.address(), host)) {
            byAddress.put(host.address(), host);
        }
    }
}
