// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.network.HostPort;
import io.jangada.raftnode.GroupDetails;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What the hosts have said about their groups. They answer at slightly different times. Immutable. */
public final class GroupSurvey {
    private final Map<Long, List<GroupDetails>> groups = new TreeMap<>();
    private final Map<Long, HostPort> hosts;
    private final Map<HostPort, String> unanswered;

    GroupSurvey(List<GroupDetails> details, Map<Long, HostPort> hosts,
            Map<HostPort, String> unanswered) {
        details.stream().sorted(Comparator.comparingLong(one -> one.status().memberId()))
                .forEach(one -> groups.computeIfAbsent(one.group(), ignored -> new ArrayList<>())
                        .add(one));
        this.hosts = Collections.unmodifiableMap(new TreeMap<>(hosts));
        this.unanswered = Collections.unmodifiableMap(new LinkedHashMap<>(unanswered));
    }

    /** The numbers of the groups, in their order. */
    public List<Long> groups() {
        return List.copyOf(groups.keySet());
    }

    /** The view of each host that has started {@code group}, in the order of their IDs. */
    public List<GroupDetails> members(long group) {
        return List.copyOf(groups.getOrDefault(group, List.of()));
    }

    /** The view of the member that leads {@code group} in the highest term; empty if none has answered. */
    public Optional<GroupDetails> leader(long group) {
        return members(group).stream().filter(one -> one.status().isLeader())
                .max(Comparator.comparingLong(one -> one.status().term()));
    }

    /** The leader's view, or else the view of the member with the latest log. */
    public Optional<GroupDetails> latest(long group) {
        return leader(group).or(() -> members(group).stream()
                .max(Comparator.comparing(one -> one.status().last())));
    }

    /** By member ID, the services that have answered. */
    public Map<Long, HostPort> hosts() {
        return hosts;
    }

    /** The seeds and the members' services that have not answered, each with the reason. */
    public Map<HostPort, String> unanswered() {
        return unanswered;
    }
}
