// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.replication;

import io.jangada.benchmarks.load.Beginnings;
import io.jangada.benchmarks.load.Completion;
import io.jangada.benchmarks.load.JangadaCount;
import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A group of this project's library with its default options. These include snapshots, which the
 * other systems do not make here. Thread-safe: immutable.
 */
final class JangadaGroup implements ReplicatedGroup {
    private final List<RaftHost> hosts;
    private final List<Running> members;
    private final Bytes payload;

    private record Running(RaftNode<Long> node, JangadaCount count) {}

    private JangadaGroup(List<RaftHost> hosts, List<Running> members, Bytes payload) {
        this.hosts = List.copyOf(hosts);
        this.members = List.copyOf(members);
        this.payload = payload;
    }

    static JangadaGroup open(Path directory, byte[] payload)
            throws IOException, InterruptedException {
        List<RaftHost> hosts = new ArrayList<>();
        try {
            for (int id = 1; id <= 3; id++) {
                hosts.add(RaftHost.builder(7, id, directory.resolve("member" + id))
                        .listen(List.of(new HostPort("127.0.0.1", 0)))
                        .open());
            }
            List<Member> members = hosts.stream()
                    .map(host -> new Member(host.memberId(), host.boundAddresses()))
                    .toList();
            GroupConfig config = GroupConfig.builder(1, GroupStart.NEW, members).build();
            List<Running> running = new ArrayList<>();
            for (RaftHost host : hosts) {
                JangadaCount count = new JangadaCount();
                running.add(new Running(host.start(config, new MemoryStateMachine<>(count)),
                        count));
            }
            return new JangadaGroup(hosts,
                    Beginnings.leaderFirst(running, one -> one.node().status().isLeader()),
                    Bytes.copyOf(payload));
        } catch (IOException | InterruptedException failed) {
            hosts.forEach(RaftHost::close);
            throw failed;
        }
    }

    @Override
    public void propose(Completion completion) {
        CompletableFuture<?> _ = members.getFirst().node().propose(payload)
                .whenComplete((result, _) -> completion
                        .completed(result instanceof ProposalResult.Applied));
    }

    @Override
    public long[] applied() {
        return members.stream().mapToLong(one -> one.count().commands()).toArray();
    }

    @Override
    public void close() {
        hosts.forEach(RaftHost::close);
    }
}
