// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.IntStream;

/**
 * An application with many groups, for {@link GroupsUpgradeIT}. It uses only the API of 11432c9b. It answers each line of its input with
 * one line, and closes its host at the end of the input.
 */
final class GroupsProgram {
    static final int GROUP_COUNT = 12;

    private final RaftHost host;
    private final List<RaftNode<Boolean>> nodes = new ArrayList<>();
    private final List<Words> states = new ArrayList<>();

    /** A set, so that a repeated write changes nothing. */
    private static final class Words implements MemoryState<Boolean> {
        private final Set<String> words = new ConcurrentSkipListSet<>();

        @Override
        public Boolean apply(Bytes command) {
            return words.add(command.toUtf8());
        }

        @Override
        public Bytes save() {
            return Bytes.utf8(String.join("\n", words));
        }

        @Override
        public void load(Bytes saved) {
            words.clear();
            saved.toUtf8().lines().forEach(words::add);
        }
    }

    private GroupsProgram(RaftHost host, List<Member> members) throws IOException {
        this.host = host;
        for (long group = 1; group <= GROUP_COUNT; group++) {
            states.add(new Words());
            nodes.add(host.start(
                    GroupConfig.builder(group, GroupStart.NEW, members).snapshotCount(5)
                            .catchUpEntries(1).build(),
                    new MemoryStateMachine<>(states.getLast())));
        }
    }

    /** The arguments are the directory, this member's ID, and the addresses of the members from ID 1 on. */
    public static void main(String[] arguments) throws IOException {
        int id = Integer.parseInt(arguments[1]);
        List<Member> members = IntStream.range(2, arguments.length)
                .mapToObj(i -> Member.of(i - 1L, arguments[i])).toList();
        try (RaftHost host = RaftHost.builder(7, id, Path.of(arguments[0]))
                .listen(members.get(id - 1).addresses()).balanceLeaders(true).open()) {
            GroupsProgram program = new GroupsProgram(host, members);
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines()
                    .map(program::answer).forEach(System.out::println);
        }
    }

    private String answer(String line) {
        if (line.equals("status")) {
            return host.status() + " voters="
                    + nodes.stream().map(node -> node.status().confState().voters()).distinct()
                            .toList()
                    + " words="
                    + states.stream().map(state -> state.words.size()).distinct().toList();
        }
        return "applied=" + nodes.stream().map(node -> node.propose(Bytes.utf8(line))).toList()
                .stream().map(CompletableFuture::join)
                .allMatch(ProposalResult.Applied.class::isInstance);
    }
}
