// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Message;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;

/** Hosts with many groups, in virtual time. */
final class Fleet {
    final Cluster cluster = new Cluster(0, group -> group);
    final Map<Long, List<Long>> membersByGroup = new TreeMap<>();
    /** How often a leader has told its successor to campaign. */
    int transfers;
    private final Map<Long, RaftHost> hosts = new TreeMap<>();
    private final Map<List<Long>, RaftNode<Integer>> nodes = new HashMap<>();

    Fleet(int groupCount, LongFunction<List<Long>> members) {
        for (long group = 1; group <= groupCount; group++) {
            membersByGroup.put(group, members.apply(group));
        }
        cluster.overhears = message -> {
            if (message instanceof Message.TimeoutNow) {
                transfers++;
            }
        };
    }

    static Fleet onThreeHosts(int groupCount) {
        return new Fleet(groupCount, _ -> List.of(1L, 2L, 3L));
    }

    Fleet balancing() {
        cluster.hostOptions = builder -> builder.balanceLeaders(true);
        return this;
    }

    /** Starts all hosts, and waits for all leaders. */
    Fleet start() throws IOException {
        for (long id : membersByGroup.values().stream().flatMap(List::stream).distinct().sorted()
                .toList()) {
            start(id);
        }
        run(3);
        assertThat(hosts.values()).allMatch(host -> host.status().leaderless() == 0);
        return this;
    }

    void start(long id) throws IOException {
        hosts.put(id, cluster.open(id));
        for (var group : membersByGroup.entrySet()) {
            if (group.getValue().contains(id)) {
                var members = group.getValue().stream().map(one -> new Member(one, List.of()))
                        .toList();
                nodes.put(List.of(id, group.getKey()), host(id).start(GroupConfig
                        .builder(group.getKey(), GroupStart.NEW, members).limits(Cluster.LIMITS)
                        .build(), new Journal()));
            }
        }
    }

    RaftHost host(long id) {
        return requireNonNull(hosts.get(id));
    }

    RaftNode<Integer> node(long id, long group) {
        return requireNonNull(nodes.get(List.of(id, group)));
    }

    List<Long> members(long group) {
        return requireNonNull(membersByGroup.get(group));
    }

    /** The leader, as the group's first member knows it. */
    long leader(long group) {
        return node(members(group).get(0), group).status().leader();
    }

    List<Integer> leaderCounts() {
        return hosts.values().stream().map(host -> host.status().leaders()).toList();
    }

    void priorities(long group, Map<Long, Integer> byMember) {
        members(group).forEach(id -> node(id, group).leaderPriorities(byMember));
    }

    void run(int seconds) {
        cluster.loops.runFor(Duration.ofSeconds(seconds));
    }

    /** Lets time pass, and returns the number of transfers in it. */
    int transfersIn(int seconds) {
        transfers = 0;
        run(seconds);
        return transfers;
    }
}
