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
import io.jangada.raftnode.ResultCodec;
import io.jangada.raftnode.Session;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.SessionOpening;
import io.jangada.raftnode.SessionResult;
import io.jangada.raftnode.SessionStateMachine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * An application with many groups, half of them with sessions, for {@link GroupsUpgradeIT}. It uses only the API of 0.3.0. It
 * answers each line of its input with one line, and closes its host at the end of the input.
 */
final class GroupsProgram {
    static final int GROUP_COUNT = 12;

    private final RaftHost host;
    private final List<RaftNode<?>> nodes = new ArrayList<>();
    private final List<Function<Bytes, CompletableFuture<?>>> writers = new ArrayList<>();
    private final List<Words> states = new ArrayList<>();

    /** A set, so that a repeated write changes nothing. */
    private static final class Words implements MemoryState<Boolean>, ResultCodec<Boolean> {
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

        @Override
        public Bytes encode(Boolean result) {
            return Bytes.utf8(result.toString());
        }

        @Override
        public Boolean decode(Bytes encoded) {
            return Boolean.valueOf(encoded.toUtf8());
        }
    }

    private GroupsProgram(RaftHost host, List<Member> members) throws IOException {
        this.host = host;
        for (long group = 1; group <= GROUP_COUNT; group++) {
            states.add(new Words());
            GroupConfig config = GroupConfig.builder(group, GroupStart.NEW, members)
                    .snapshotCount(5).catchUpEntries(1).build();
            var machine = new MemoryStateMachine<>(states.getLast());
            if (group % 2 == 0) {
                // With one session, a release that counted anything else in the table would refuse the calls.
                var node = host.start(config, new SessionStateMachine<>(machine, states.getLast(),
                        new SessionLimits(1, 200, Duration.ofHours(1))));
                nodes.add(node);
                writers.add(word -> Session.open(node).thenCompose(
                        opening -> opening instanceof SessionOpening.Opened<Boolean> opened
                                ? opened.session().call(word).propose()
                                : CompletableFuture.completedFuture(
                                        new SessionResult.Expired<Boolean>(false))));
            } else {
                nodes.add(host.start(config, machine));
                writers.add(nodes.getLast()::propose);
            }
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
        return "applied=" + writers.stream().map(writer -> writer.apply(Bytes.utf8(line))).toList()
                .stream().map(CompletableFuture::join)
                .allMatch(result -> result instanceof ProposalResult.Applied
                        || result instanceof SessionResult.Applied);
    }
}
