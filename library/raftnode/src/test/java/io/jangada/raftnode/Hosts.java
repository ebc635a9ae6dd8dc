// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** Hosts in virtual time on which a test starts and ends groups. Members have addresses, so that a host can admit a refused peer again. */
final class Hosts {
    static final Duration WHILE = Duration.ofSeconds(5);

    final Cluster cluster = new Cluster(0, builder -> builder);
    private final Map<Long, RaftHost> hosts = new TreeMap<>();
    private final Map<List<Long>, Cluster.Running> started = new HashMap<>();
    /** The member and the group of each report of a removal. */
    final Set<List<Long>> removals = new HashSet<>();

    Hosts(int count) throws IOException {
        for (long id = 1; id <= count; id++) {
            open(id);
        }
    }

    static Member member(long id) {
        return Member.of(id, "127.0.0.1:" + id);
    }

    static GroupConfig config(long group, GroupStart how, long... members) {
        return options(GroupConfig.builder(group, how,
                LongStream.of(members).mapToObj(Hosts::member).toList()));
    }

    static GroupConfig options(GroupConfig.Builder builder) {
        return builder.limits(Cluster.LIMITS).snapshotCount(10).catchUpEntries(1).build();
    }

    RaftHost open(long id) throws IOException {
        hosts.put(id, cluster.open(id));
        return host(id);
    }

    RaftHost host(long id) {
        return requireNonNull(hosts.get(id));
    }

    void crash(long id) {
        cluster.disk(id).crash();
        host(id).network().close();
        cluster.result(host(id).closeAsync());
        cluster.disk(id).restart(Tear.LOSE_ALL);
    }

    /** Restarts the host with an empty disk, and without a group. */
    void wipe(long id) throws IOException {
        crash(id);
        cluster.disks.remove(id);
        open(id);
    }

    /** Waits until the member is a voter that may vote. */
    void awaitVote(long id, long group) {
        pause();
        cluster.await(() -> node(id, group).status().votes()
                && node(id, group).status().confState().voters().contains(id), "a vote");
    }

    /** Starts a new group on all its members. */
    void begin(long group, long... members) throws IOException {
        for (long id : members) {
            start(id, config(group, GroupStart.NEW, members));
        }
    }

    void start(long id, GroupConfig config) throws IOException {
        start(id, config, new Journal());
    }

    void start(long id, GroupConfig config, Journal journal) throws IOException {
        RaftNode<Integer> node = cluster.start(host(id), config, journal);
        node.addObserver(new RaftObserver() {
            @Override
            public void removedBy(long peer) {
                removals.add(List.of(id, config.group()));
            }
        });
        started.put(List.of(id, config.group()), new Cluster.Running(host(id), node, journal));
    }

    void startStored(long id) throws IOException {
        for (HostedGroup group : host(id).groups()) {
            if (!group.isRunning()) {
                start(id, options(group.config()));
            }
        }
    }

    void stop(long id, long group) {
        cluster.result(host(id).stop(group));
    }

    void destroy(long group, long... members) throws IOException {
        for (long id : members) {
            stop(id, group);
            host(id).destroy(group);
            started.remove(List.of(id, group));
        }
    }

    RaftNode<Integer> node(long id, long group) {
        return requireNonNull(started.get(List.of(id, group))).node();
    }

    Journal journal(long id, long group) {
        return requireNonNull(started.get(List.of(id, group))).journal();
    }

    /** Makes member {@code id} the leader. */
    RaftNode<Integer> lead(long id, long group) {
        RaftNode<Integer> node = node(id, group);
        for (int i = 0; i < 20 && !node.status().isLeader(); i++) {
            cluster.result(node.transferLeadership(id));
            cluster.loops.runFor(Duration.ofMillis(500));
        }
        assertThat(node.status().isLeader()).as("%s leads", node.status()).isTrue();
        return node;
    }

    void write(long id, long group, String line) {
        RaftNode<Integer> node = node(id, group);
        cluster.await(() -> node.status().leader() != 0, "a leader");
        assertThat(cluster.result(node.propose(Journal.line(line))))
                .isInstanceOf(ProposalResult.Applied.class);
    }

    void awaitLines(long id, long group, String... lines) {
        cluster.loops.runUntil(() -> journal(id, group).lines().equals(List.of(lines)),
                Cluster.LONG);
        assertThat(journal(id, group).lines()).containsExactly(lines);
    }

    /** Exports the group, and restores the export in a cluster of its own. */
    List<String> exportedLines(long id, long group) throws IOException {
        Path export = Path.of("/backup/export");
        cluster.result(node(id, group).export(export));
        Hosts other = new Hosts(0);
        other.cluster.hostOptions = _ -> RaftHost.builder(8, 1, Path.of("/member"));
        RaftHost host = other.open(1);
        other.cluster.disk(1).putBack(export, cluster.disk(id));
        Journal restored = new Journal();
        host.startFrom(export, config(group, GroupStart.NEW, 1), restored);
        return restored.lines();
    }

    void done(CompletableFuture<ChangeResult> change) {
        assertThat(cluster.result(change)).isInstanceOf(ChangeResult.Done.class);
    }

    void pause() {
        cluster.loops.runFor(WHILE);
    }
}
