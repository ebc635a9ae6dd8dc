// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.sessions.SessionCommand;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/** A program with one group on three {@link Hosts}. A test changes its fields, and restarts members. The command "fail" throws. */
final class Program {
    final Hosts hosts = new Hosts(3);
    final Cluster cluster = hosts.cluster;
    UnaryOperator<GroupConfig.Builder> options = builder -> builder;
    Function<StateMachine<Integer>, StateMachine<?>> wrapper = machine -> machine;
    private final boolean isOnDisk;
    private final Map<Long, List<String>> lines = new TreeMap<>();

    Program(boolean isOnDisk) throws IOException {
        this.isOnDisk = isOnDisk;
    }

    Program withSessions(SessionLimits limits) {
        wrapper = machine -> SessionStateMachineTest.machine(machine, limits);
        return this;
    }

    StateMachine<?> machine(long id) {
        if (isOnDisk) {
            DiskJournal journal = new DiskJournal(cluster.disk(id));
            lines.put(id, journal.lines);
            return wrapper.apply(journal);
        }
        lines.put(id, new ArrayList<>());
        return wrapper.apply(new MemoryStateMachine<>(new Lines(lines(id))));
    }

    GroupConfig config(GroupStart how, long... members) {
        return options.apply(
                GroupConfig.builder(1, how, LongStream.of(members).mapToObj(Hosts::member).toList())
                        .limits(Cluster.LIMITS))
                .build();
    }

    Program start(long... ids) throws IOException {
        for (long id : ids) {
            hosts.host(id).start(config(GroupStart.NEW, 1, 2, 3), machine(id));
        }
        hosts.pause();
        return this;
    }

    void restart(long... ids) throws IOException {
        for (long id : ids) {
            cluster.result(hosts.host(id).closeAsync());
            hosts.open(id);
        }
        start(ids);
    }

    RaftNode<?> node(long id) {
        return hosts.host(id).node(1).orElseThrow();
    }

    @SuppressWarnings("unchecked")
    RaftNode<SessionAnswer<Integer>> sessions(long id) {
        return (RaftNode<SessionAnswer<Integer>>) node(id);
    }

    Session<Integer> open(long id) {
        return ((SessionOpening.Opened<Integer>) cluster
                .result(Session.open(sessions(id), () -> Instant.EPOCH))).session();
    }

    SessionResult<Integer> call(Session<Integer> session, long through, String line) {
        return cluster.result(session.call(Bytes.utf8(line)).propose(sessions(through)));
    }

    EntryId write(long id, Bytes command) {
        return ((ProposalResult.Applied<?>) cluster.result(node(id).propose(command))).id();
    }

    /** Logs {@code command} without the limits of sessions, as release 0.3.0 does. */
    EntryId write(long id, SessionCommand command) {
        return ((ProposalResult.Applied<?>) cluster
                .result(node(id).running().sessions().proposeAsItIs(command))).id();
    }

    /** Logs {@code command} as a member of release 0.4.0 would propose it, and returns its index. */
    long writeUnstamped(Bytes command) {
        long leader = node(1).status().leader();
        node(leader).running().gate().receive(new Message.Propose(leader % 3 + 1, leader,
                List.of(new Command(0, 0, command).entry())));
        hosts.pause();
        return node(leader).status().applied();
    }

    void takeSnapshots(long... ids) {
        hosts.pause();
        for (long id : ids) {
            cluster.result(node(id).takeSnapshot());
        }
        hosts.pause();
    }

    List<String> lines(long id) {
        return requireNonNull(lines.get(id));
    }

    void assertAllHave(String... expected) {
        hosts.pause();
        lines.forEach((id, own) -> assertThat(own).as("member %s", id).containsExactly(expected));
    }

    /** The explanation of the member's only problem, which must be of this kind. */
    String problem(long id, String kind) {
        assertThat(node(id).details().problems()).map(GroupProblem::kind).containsExactly(kind);
        return node(id).details().problems().get(0).explanation();
    }

    record Lines(List<String> lines) implements MemoryState<Integer> {
        @Override
        public Integer apply(Bytes command) {
            lines.add(command.toUtf8());
            if (lines.getLast().equals("fail")) {
                throw new IllegalStateException("as asked");
            }
            return lines.size();
        }

        @Override
        public Bytes save() {
            return Bytes.utf8(String.join("\n", lines));
        }

        @Override
        public void load(Bytes saved) {
            lines.clear();
            saved.toUtf8().lines().forEach(lines::add);
        }
    }
}
