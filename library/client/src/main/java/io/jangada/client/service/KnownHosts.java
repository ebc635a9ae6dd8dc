// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import io.jangada.client.internal.Arguments;
import io.jangada.client.internal.HostAddress;
import io.jangada.client.internal.Placement;
import io.jangada.network.HostPort;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.internal.GroupInternals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The members that a service has seen in any of its groups. They stay after a group has left this host, so that a client can follow the
 * group. But a member that has left all groups of this host counts as retired: a client need not wait for its answer.
 *
 * <p>Any thread may add members, under one lock; the other methods belong to the service's loop.
 */
final class KnownHosts {
    /** Beyond this number, the service forgets the last members of the group that has been unchanged longest. */
    static final int GROUPS_MAX = 131_072;
    /** A count of the present members visits each group, so many replies share one. */
    private static final long RECOUNT_NANOS = Duration.ofSeconds(1).toNanos();

    private final RaftHost host;
    private final Function<Member, HostPort> addresses;
    private final Warnings warnings;
    /** The member that was seen last comes last. */
    private final LinkedHashMap<Long, Member> seen = new LinkedHashMap<>();
    /** By group, the IDs of its members when this host last served it. */
    private final LinkedHashMap<Long, List<Long>> lastMembers = new LinkedHashMap<>();
    /** The members of the host's groups at the last count, and all that were added since. */
    private final Set<Long> present = new HashSet<>();
    private long nextCountNanos = System.nanoTime();

    KnownHosts(RaftHost host, Function<Member, HostPort> addresses, Warnings warnings) {
        this.host = host;
        this.addresses = addresses;
        this.warnings = warnings;
    }

    synchronized void add(long group, List<Member> members) {
        if (members.isEmpty()) {
            return; // This member joins, and knows nothing newer.
        }
        members.forEach(member -> seen.putLast(member.id(), member));
        while (seen.size() > Placement.HOSTS_MAX) {
            present.remove(seen.pollFirstEntry().getKey());
        }
        List<Long> ids = members.stream().map(Member::id).toList();
        present.addAll(ids);
        lastMembers.putLast(group, ids);
        if (lastMembers.size() > GROUPS_MAX) {
            lastMembers.pollFirstEntry();
        }
    }

    /** The members of {@code group} when this host last served it. */
    synchronized List<Member> lastMembers(long group) {
        return lastMembers.getOrDefault(group, List.of()).stream()
                .flatMap(id -> Stream.ofNullable(seen.get(id))).toList();
    }

    /** Where to search for a group that this host does not serve. */
    Placement directions(long group) {
        List<HostAddress> all = locate(latestFirst());
        return new Placement(0, 0, all, retired(group));
    }

    private synchronized List<Member> latestFirst() {
        return List.copyOf(seen.sequencedValues().reversed());
    }

    private Set<Long> retired(long group) {
        maybeCount();
        synchronized (this) {
            Set<Long> retired = new HashSet<>(seen.keySet());
            retired.removeAll(present);
            lastMembers.getOrDefault(group, List.of()).forEach(retired::remove);
            return retired;
        }
    }

    /* The groups' loops take the lock, so the count runs outside of it. A removed member hears of no further changes. */
    private void maybeCount() {
        if (System.nanoTime() - nextCountNanos < 0) {
            return;
        }
        synchronized (this) {
            present.clear();
        }
        Set<Long> counted = host.startedGroups().stream().flatMap(id -> host.node(id).stream())
                .filter(node -> !GroupInternals.of(node).isRemoved())
                .flatMap(node -> node.members().stream()).map(Member::id)
                .collect(Collectors.toSet());
        synchronized (this) {
            present.addAll(counted);
        }
        nextCountNanos = System.nanoTime() + RECOUNT_NANOS;
    }

    /** The addresses for clients of those {@code members} that have one. */
    List<HostAddress> locate(List<Member> members) {
        List<HostAddress> located = new ArrayList<>();
        for (Member member : members) {
            try {
                located.add(new HostAddress(member.id(), Arguments.tcp(addresses.apply(member))));
            } catch (RuntimeException e) {
                warnings.warn(
                        "cannot determine a member's client address, so clients will not discover it",
                        e + " member=" + Long.toHexString(member.id()));
            }
        }
        return located;
    }
}
