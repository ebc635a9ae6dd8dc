// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.aging;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.Testbed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** The hosts, links and groups of a {@link LongRun}, and the clients that write to them. */
final class AgingCluster {
    private static final int HOST_COUNT = 5;
    private static final Duration PAUSE_MAX = Duration.ofSeconds(4);

    final Testbed bed;
    final List<AgingHost> hosts;
    final List<AgingGroup> groups = new ArrayList<>();
    /** These hosts reach only each other. */
    private final Set<Long> partitioned = new TreeSet<>();

    AgingCluster(Testbed bed) {
        this.bed = bed;
        hosts = LongStream.rangeClosed(1, HOST_COUNT).mapToObj(id -> new AgingHost(id, bed))
                .toList();
    }

    List<AgingHost> hosts(Collection<Long> ids) {
        return hosts.stream().filter(host -> ids.contains(host.id)).toList();
    }

    boolean isReachable(AgingHost host) {
        return host.isUp() && !partitioned.contains(host.id);
    }

    /** Crashes or partitions {@code host}. */
    void fail(AgingHost host) {
        if (bed.chance.once(2)) {
            host.crash();
        } else if (partitioned.add(host.id)) {
            rewire(host);
        }
    }

    void bringBack(AgingHost host) throws IOException {
        if (partitioned.remove(host.id)) {
            rewire(host);
        }
        host.open();
    }

    /** Brings the missing hosts back one by one, in any order. */
    void bringAllBack() throws IOException {
        for (AgingHost host : bed.chance.shuffled(hosts)) {
            if (!isReachable(host)) {
                bringBack(host);
                work();
            }
        }
    }

    private void rewire(AgingHost moved) {
        bed.tell("the partitioned hosts are " + partitioned);
        bed.hub.healLinks();
        for (AgingHost from : hosts) {
            hosts.stream()
                    .filter(to -> partitioned.contains(from.id) != partitioned.contains(to.id))
                    .forEach(to -> bed.hub.cut(from.id, to.id));
        }
        hosts.stream().filter(peer -> peer != moved).forEach(peer -> {
            bed.hub.connect(moved.id, peer.id);
            bed.hub.connect(peer.id, moved.id);
        });
    }

    /** Writes at each member that believes that it leads, and lets some time pass. */
    void work() {
        for (AgingGroup group : groups) {
            for (AgingHost host : hosts) {
                Optional<CompletableFuture<?>> _ = host.node(group)
                        .filter(node -> node.status().isLeader())
                        .map(node -> write(group, node, group.nextWrite()));
            }
        }
        bed.time.runFor(bed.chance.span(Duration.ZERO, PAUSE_MAX));
        groups.forEach(this::checkVoters);
    }

    /** The future tells whether the group has acknowledged the command. */
    CompletableFuture<Boolean> write(AgingGroup group, RaftNode<String> node, Bytes command) {
        Acknowledged history = group.historyOn(node.status().memberId());
        return node.propose(command).thenApply(result -> {
            if (!(result instanceof ProposalResult.Applied<String> applied)) {
                return false;
            }
            try {
                history.add(Generations.of(applied.id().term()), applied.result());
            } catch (BrokenPromise seen) {
                bed.broke(seen);
            }
            return true;
        });
    }

    /** Retries {@code command} until the valid generation acknowledges it. */
    void commit(AgingGroup group, Bytes command) {
        bed.await(
                "an old group serves", () -> leader(group)
                        .filter(node -> bed.result(write(group, node, command))).isPresent(),
                () -> describe(group));
    }

    Optional<RaftNode<String>> leader(AgingGroup group) {
        return hosts(group.voters).stream().flatMap(host -> host.node(group).stream())
                .filter(node -> node.status().isLeader()).findFirst();
    }

    private void checkVoters(AgingGroup group) {
        for (AgingHost host : hosts(group.voters)) {
            if (host.node(group).filter(node -> node.status().votes()).isPresent()
                    && lacksEntries(host, group)) {
                throw new BrokenPromise("a voter has what it has acknowledged",
                        "after " + group.held + ": " + describe(group));
            }
        }
    }

    /** Checks the groups whose only voter is {@code host}, which has just started on a sound disk. */
    void checkLastCopies(AgingHost host) {
        for (AgingGroup group : host.groups()) {
            if (group.voters.size() == 1 && lacksEntries(host, group)) {
                throw new BrokenPromise("a host keeps the last copy",
                        "after " + group.held + ": " + describe(group));
            }
        }
    }

    private static boolean lacksEntries(AgingHost host, AgingGroup group) {
        return host.lastNode(group).status().last().index() < group.held.getOrDefault(host.id, 0L);
    }

    /** Brings all hosts back, and waits until each group is whole. */
    void settle() throws IOException {
        bringAllBack();
        groups.forEach(this::settle);
    }

    /** Waits until all voters of {@code group} vote, and have all its writes and a new one. */
    void settle(AgingGroup group) {
        commit(group, group.nextWrite());
        List<AgingHost> voters = hosts(group.voters);
        bed.await("an old group serves",
                () -> voters.stream().allMatch(host -> isWhole(host, group)),
                () -> describe(group));
        voters.forEach(
                host -> group.held.put(host.id, host.node(group).orElseThrow().status().applied()));
        bed.time.runFor(Duration.ofMillis(10)); // A member may apply an entry before it has stored it.
    }

    private static boolean isWhole(AgingHost host, AgingGroup group) {
        return host.node(group).map(RaftNode::status).filter(RaftStatus::votes)
                .map(RaftStatus::confState)
                .filter(conf -> !conf.isJoint() && conf.learners().isEmpty()
                        && group.voters.equals(new TreeSet<>(conf.voters())))
                .isPresent() && host.journal(group).startsWith(group.history().text());
    }

    String describe(AgingGroup group) {
        return hosts.stream().filter(host -> host.groups().contains(group))
                .map(host -> host.describe(group))
                .collect(Collectors.joining("; ", group + ", founded on " + group.founders + "; ",
                        ""));
    }
}
