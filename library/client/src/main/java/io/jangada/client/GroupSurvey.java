// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.network.HostPort;
import io.jangada.raftnode.GroupDetails;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.Member;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/** What the hosts have said about their groups. They answer at slightly different times. Immutable. */
public final class GroupSurvey {
    private final Map<Long, GroupVerdict> groups = new TreeMap<>();
    private final Map<Long, List<Member>> rosters;
    private final Map<Long, HostPort> hosts;
    private final Map<HostPort, String> unanswered;

    GroupSurvey(Map<Long, GroupVerdict> groups, Map<Long, List<Member>> rosters,
            Map<Long, HostPort> hosts,
            Map<HostPort, String> unanswered) {
        this.groups.putAll(groups);
        this.rosters = Map.copyOf(rosters);
        this.hosts = Collections.unmodifiableMap(new TreeMap<>(hosts));
        this.unanswered = Collections.unmodifiableMap(new LinkedHashMap<>(unanswered));
    }

    /** The numbers of the groups, in their order. */
    public List<Long> groups() {
        return List.copyOf(groups.keySet());
    }

    /** The view of each host that has started {@code group}, in the order of their IDs. */
    public List<GroupDetails> members(long group) {
        return verdict(group).map(GroupVerdict::views).orElse(List.of());
    }

    /** The view of the {@linkplain #leaderId leader} of {@code group}; empty if there is none, or its host has not answered. */
    public Optional<GroupDetails> leader(long group) {
        return verdict(group).flatMap(GroupVerdict::leader);
    }

    /**
     * The leader of {@code group}; 0 if it has none. A member does not count as the leader if other views show that it has a successor, or
     * has lost its majority. The word of a follower counts only if the leader's host has not answered.
     */
    public long leaderId(long group) {
        return verdict(group).flatMap(GroupVerdict::witness).map(one -> one.status().leader())
                .orElse(0L);
    }

    /** The leader's view, or else the view of the member with the latest log. */
    public Optional<GroupDetails> latest(long group) {
        return verdict(group).map(GroupVerdict::latest);
    }

    /**
     * How many more voters of {@code group} may fail, whichever they are, while a majority remains. It is 0 too if the group has
     * {@linkplain GroupProblem#NO_MAJORITY no majority}, and empty if too few hosts have answered to tell.
     */
    public OptionalInt survivableFailures(long group) {
        OptionalInt spare = verdict(group).map(GroupVerdict::spareCount)
                .orElse(OptionalInt.empty());
        return spare.orElse(0) < 0 ? OptionalInt.of(0) : spare;
    }

    /** All problems of {@code group}: those that its members report, and those that only their views together show. */
    public List<GroupProblem> problems(long group) {
        return verdict(group).map(GroupVerdict::problems).orElse(List.of());
    }

    /** The {@linkplain #problems(long) problems} that concern one member, even if its host has not answered. */
    public List<GroupProblem> problems(long group, long member) {
        return verdict(group).map(one -> one.problems(member)).orElse(List.of());
    }

    /**
     * Where {@code member} listens for its peers, according to the {@link #latest} view of {@code group}. Empty if that view lacks the
     * member, or comes from a release that reports no addresses.
     */
    public List<HostPort> addresses(long group, long member) {
        return rosters.getOrDefault(group, List.of()).stream().filter(one -> one.id() == member)
                .flatMap(one -> one.addresses().stream()).toList();
    }

    Optional<GroupVerdict> verdict(long group) {
        return Optional.ofNullable(groups.get(group));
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
