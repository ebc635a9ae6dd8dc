// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.groups;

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
import io.jangada.raftnode.RaftStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A host of this project's library, with its default options. */
final class JangadaHost implements Host {
    private static final Bytes PAYLOAD = Bytes.copyOf(new byte[PAYLOAD_BYTES]);

    private final RaftHost host;
    private final List<Member> members = new ArrayList<>();

    JangadaHost(Place place) throws IOException {
        for (int port : place.ports()) {
            members.add(new Member(members.size() + 1L, List.of(new HostPort(ADDRESS, port))));
        }
        host = RaftHost.builder(7, place.number(), place.directory())
                .listen(List.of(new HostPort(ADDRESS, place.port())))
                .open();
    }

    @Override
    public Group start(int group) throws IOException {
        RaftNode<Long> node = host.start(
                GroupConfig.builder(group, GroupStart.NEW, members).build(),
                new MemoryStateMachine<>(new JangadaCount()));
        return new Group(() -> leads(node.status()), () -> votes(node.status()), completion -> {
            CompletableFuture<?> _ = node.propose(PAYLOAD).whenComplete(
                    (result, _) -> completion
                            .completed(result instanceof ProposalResult.Applied));
        });
    }

    private static boolean leads(RaftStatus status) {
        return status.isLeader() && status.last().term() == status.term()
                && status.commit() == status.last().index();
    }

    private static boolean votes(RaftStatus status) {
        return status.votes() && status.leader() != 0;
    }
}
