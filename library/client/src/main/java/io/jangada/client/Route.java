// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.client.internal.HostAddress;
import io.jangada.client.internal.Placement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Where one group runs, according to the latest reply. A wrong route costs only time. Belongs to the client's loop. */
final class Route {
    private final long group;
    private final Hosts hosts;
    /** In random order, which spreads the stale reads of many groups and clients. */
    private final List<HostAddress> members = new ArrayList<>();
    private long leader;
    private long stamp;

    Route(long group, Hosts hosts) {
        this.group = group;
        this.hosts = hosts;
    }

    long group() {
        return group;
    }

    long stamp() {
        return stamp;
    }

    /** The hosts of the members, in the order in which to try them. */
    List<Host> members(boolean prefersLeader) {
        List<Host> ordered = new ArrayList<>(members.size());
        for (HostAddress member : members) {
            ordered.add(prefersLeader && member.memberId() == leader ? 0 : ordered.size(),
                    hosts.of(member));
        }
        return ordered;
    }

    List<Long> memberIds() {
        return members.stream().map(HostAddress::memberId).toList();
    }

    boolean isSeed(Host host) {
        return hosts.isSeed(host);
    }

    List<Host> allHosts() {
        return hosts.all();
    }

    void learn(Host from, Placement placement) {
        hosts.learn(from, placement.hosts());
        if (placement.stamp() == 0) {
            return;
        }
        leader = placement.leader();
        if (placement.stamp() != stamp && !placement.hosts().isEmpty()) {
            stamp = placement.stamp();
            members.clear();
            members.addAll(placement.hosts());
            Collections.shuffle(members);
        }
    }

    /** Lets later requests try {@code host} last, until a reply names it as the leader. */
    void avoid(Host host) {
        hosts.avoid(host);
        for (HostAddress member : List.copyOf(members)) {
            if (hosts.of(member) == host) {
                members.remove(member);
                members.add(member);
                leader = leader == member.memberId() ? 0 : leader;
            }
        }
    }
}
