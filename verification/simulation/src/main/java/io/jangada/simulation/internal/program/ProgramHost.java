// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.program;

import static java.util.Objects.requireNonNull;

import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.SessionStateMachine;
import io.jangada.raftnode.StateComparison;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.SupersededException;
import io.jangada.simulation.internal.hosts.Machine;
import io.jangada.simulation.internal.hosts.SimGroup;
import io.jangada.simulation.internal.hosts.SimMember;
import io.jangada.simulation.internal.kit.BrokenPromise;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The program on one machine of a {@link ProgramRun}. It starts with other options each time. */
final class ProgramHost {
    static final int VERSION_MAX = 3;

    /**
     * What all hosts of a run have in common.
     *
     * @param sessionsVersion the first version that has sessions
     */
    record Program(SimGroup group, int sessionsVersion, boolean isStaged,
            Optional<SimGroup> otherGroup) {}

    final long id;
    final Machine machine;
    private final ProgramRun run;
    private final Program program;
    private final AtomicReference<Ledger.Saved> storage = new AtomicReference<>(Ledger.Saved.EMPTY);
    private int version = 1;
    private GroupStart how = GroupStart.NEW;
    private @Nullable RaftNode<SessionAnswer<String>> withSessions;
    private @Nullable Ledger ledger;

    ProgramHost(Machine machine, ProgramRun run, Program program) {
        id = machine.id;
        this.machine = machine;
        this.run = run;
        this.program = program;
    }

    int version() {
        return version;
    }

    RaftNode<?> node() {
        return machine.host().node(program.group().number).orElseThrow();
    }

    Optional<RaftNode<?>> otherNode() {
        return program.otherGroup().flatMap(machine::started).map(SimMember::node);
    }

    Optional<RaftNode<SessionAnswer<String>>> sessions() {
        return Optional.ofNullable(withSessions);
    }

    List<String> lines() {
        return requireNonNull(ledger).lines();
    }

    /** For a host that is down. */
    void upgrade() {
        version = Math.min(VERSION_MAX, version + 1);
    }

    void wipe() {
        machine.wipe();
        storage.set(Ledger.Saved.EMPTY);
    }

    void open() throws IOException {
        machine.open(builder -> builder.version(version));
        startGroup();
        if (program.otherGroup().isPresent()) {
            SimGroup other = program.otherGroup().get();
            machine.start(other, other.config(GroupStart.NEW, other.founders));
        }
    }

    void stopGroup() {
        machine.stop(program.group());
    }

    /** Gives the group up, and waits to be added to its next generation. */
    void rejoin() throws IOException {
        machine.destroy(program.group());
        program.group().outdated().remove(id);
        storage.set(Ledger.Saved.EMPTY);
        how = GroupStart.JOIN;
        startGroup();
    }

    void startGroup() throws IOException {
        ledger = new Ledger(version, run.history, storage);
        SimGroup group = program.group();
        GroupConfig config = group.config(how, group.founders);
        StateMachine<String> state = program.isStaged() ? ledger.staged() : ledger;
        SessionLimits limits = new SessionLimits(run.chance.between(1, 8),
                run.chance.between(200, 3_000), Duration.ofSeconds(run.chance.between(4, 120)));
        run.bed.tell("host " + id + " starts the group in version " + version + " with " + limits);
        if (version < program.sessionsVersion()) {
            machine.start(group, config, state);
        } else {
            var wrapped = new SessionStateMachine<>(state, Ledger.CODEC, limits);
            withSessions = machine.start(group, config,
                    program.sessionsVersion() > 1
                            ? wrapped.addedInVersion(program.sessionsVersion())
                            : wrapped);
        }
        node().addObserver(new RaftObserver() {
            @Override
            public void membersDiffer(StateComparison comparison) {
                run.bed.broke(
                        new BrokenPromise("members have equal states", comparison.toString()));
            }

            @Override
            public void stopped(Optional<Throwable> failure) {
                failure.filter(cause -> !(cause instanceof SupersededException))
                        .ifPresent(cause -> run.bed.broke(new IllegalStateException(
                                "the group has failed on host " + id + ": " + cause, cause)));
            }
        });
    }
}
