// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import io.jangada.client.internal.Arguments;
import io.jangada.client.internal.HostAddress;
import io.jangada.client.internal.Placement;
import io.jangada.network.HostPort;
import io.jangada.raftnode.Member;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;

/**
 * The members that a service has seen in any of its groups. They stay after a group has left this host, so that a client can follow the
 * group. Any thread may add members, under one lock; the other methods belong to the service's loop.
 */
final class KnownHosts {
    private final Function<Member, HostPort> addresses;
    private final Warnings warnings;
    /** The member that was seen last comes last. */
    private final LinkedHashMap<Long, Member> seen = new LinkedHashMap<>();

    KnownHosts(Function<Member, HostPort> addresses, Warnings warnings) {
        this.addresses = addresses;
        this.warnings = warnings;
    }

    synchronized void add(List<Member> members) {
        members.forEach(member -> seen.putLast(member.id(), member));
        while (seen.size() > Placement.HOSTS_MAX) {
            seen.pollFirstEntry();
        }
    }

    List<HostAddress> all() {
        return locate(latestFirst());
    }

    private synchronized List<Member> latestFirst() {
        return List.copyOf(seen.reversed().values());
    }

    /** The addresses for clients of those {@code members} that have one. */
    List<HostAddress> locate(List<Member> members) {
        List<HostAddress> located = new ArrayList<>();
        for (Member member : members) {
            try {
                located.add(new HostAddress(member.id(), Arguments.tcp(addresses.apply(member))));
            } catch (RuntimeException e) {
                warnings.warn("a member has no address for clients",
                        e + " member=" + Long.toHexString(member.id()));
            }
        }
        return located;
    }
}
