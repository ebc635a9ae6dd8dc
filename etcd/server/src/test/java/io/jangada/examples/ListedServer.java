// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.examples;

import io.jangada.network.PeerAddress;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.StateMachine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A server that knows only a list of addresses, as in docs/library/porting.md. It founds the group or joins it. */
final class ListedServer {
    static final long GROUP = 1;
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final RaftHost host;
    private final Member self;
    private final List<Member> members;

    ListedServer(RaftHost host, String address, List<String> addresses) {
        this.host = host;
        self = member(address);
        members = addresses.stream().sorted().map(ListedServer::member).toList();
    }

    static Member member(String address) {
        UUID hash = UUID.nameUUIDFromBytes(address.getBytes(StandardCharsets.UTF_8));
        return Member.of(hash.getLeastSignificantBits(), address);
    }

    <R> RaftNode<R> start(StateMachine<R> machine) throws IOException, InterruptedException {
        boolean founds = self.equals(members.getFirst()) && host.groups().isEmpty() && allWait();
        GroupConfig.Builder config = founds
                ? GroupConfig.builder(GROUP, GroupStart.NEW, List.of(self))
                : GroupConfig.builder(GROUP, GroupStart.JOIN, members);
        RaftNode<R> node = host.start(config.build(), machine);
        host.answerWith((_, question, reply) -> {
            if (!question.isEmpty()) {
                var _ = node.membership().addVoter(member(question.toUtf8()), PATIENCE);
            }
            reply.accept(node.status().term() > 1 ? Bytes.EMPTY : waiting());
        });
        return node;
    }

    private Bytes waiting() {
        return Bytes.utf8("waiting with " + members);
    }

    private boolean allWait() throws InterruptedException {
        List<Member> silent = new ArrayList<>(members.subList(1, members.size()));
        silent.forEach(
                peer -> host.network().addPeer(new PeerAddress(peer.id(), peer.addresses())));
        while (!silent.isEmpty()) {
            Member peer = silent.remove(0);
            AskResult result = host.ask(peer.id(), Bytes.EMPTY, Duration.ofSeconds(1)).join();
            if (result.equals(new AskResult.Answered(Bytes.EMPTY))) {
                return false; // The group has begun.
            }
            if (!result.equals(new AskResult.Answered(waiting()))) {
                silent.add(peer);
                Thread.sleep(100);
            }
        }
        return true;
    }

    void askToBeAdded(RaftNode<?> node, String address) throws InterruptedException {
        for (int i = 0; !node.status().confState().voters().contains(self.id()); i++) {
            long peer = members.get(i % members.size()).id();
            var _ = host.ask(peer, Bytes.utf8(address), PATIENCE);
            Thread.sleep(200);
        }
    }
}
