// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.program;

import static java.util.Objects.requireNonNull;

import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupLimits;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.SessionStateMachine;
import io.jangada.raftnode.StateComparison;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.SupersededException;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.Counter;
import io.jangada.simulation.internal.kit.MemberLoops;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A machine of a {@link ProgramRun}. Its program starts with other options each time. */
final class ProgramHost {
    static final long GROUP = 1;
    static final int VERSION_MAX = 3;
    private static final long OTHER_GROUP = 2;
    private static final int COMMAND_BYTES_MAX = 1 << 10;

    /**
     * What all hosts of a run have in common.
     *
     * @param sessionsVersion the first version that has sessions
     */
    record Program(List<Member> founders, int sessionsVersion, boolean isStaged,
            boolean hasOtherGroup) {}

    private record Running(MemberLoops loops, RaftHost host) {}

    final long id;
    private final ProgramRun run;
    private final Program program;
    private final AtomicReference<Ledger.Saved> storage = new AtomicReference<>(Ledger.Saved.EMPTY);
    private MemoryDisk disk = MemoryDisk.withWindowsRules();
    private int version = 1;
    private GroupStart how = GroupStart.NEW;
    private @Nullable Running process;
    private @Nullable RaftNode<SessionAnswer<String>> withSessions;
    private @Nullable Ledger ledger;

    ProgramHost(long id, ProgramRun run, Program program) {
        this.id = id;
        this.run = run;
        this.program = program;
    }

    boolean isUp() {
        return process != null;
    }

    int version() {
        return version;
    }

    RaftHost host() {
        return requireNonNull(process).host();
    }

    RaftNode<?> node() {
        return host().node(GROUP).orElseThrow();
    }

    Optional<RaftNode<?>> otherNode() {
        return host().node(OTHER_GROUP);
    }

    Optional<RaftNode<SessionAnswer<String>>> sessions() {
        return Optional.ofNullable(withSessions);
    }

    List<String> lines() {
        return requireNonNull(ledger).lines();
    }

    void crash() {
        run.bed.tell("host " + id + " crashes");
        requireNonNull(process).loops().end();
        host().network().close();
        disk = disk.afterCrash();
        process = null;
    }

    /** For a host that is down. */
    void upgrade() {
        version = Math.min(VERSION_MAX, version + 1);
    }

    /** For a host that is down. */
    void wipe() {
        run.bed.tell("host " + id + " has a new disk");
        disk = MemoryDisk.withWindowsRules();
        storage.set(Ledger.Saved.EMPTY);
    }

    void open() throws IOException {
        MemberLoops loops = new MemberLoops(run.time, Long.toString(id), 1);
        process = new Running(loops,
                run.bed.builder(id, run.bed.network(id)).disk(disk).loops(loops).version(version)
                        .wal(new WalConfig(32 << 10, 2 * COMMAND_BYTES_MAX, 16 << 10)).open());
        startGroup();
        if (program.hasOtherGroup()) {
            host().start(config(OTHER_GROUP, GroupStart.NEW),
                    new MemoryStateMachine<>(new Counter()));
        }
    }

    void stopGroup() {
        run.bed.result(host().stop(GROUP));
    }

    /** Gives the group up, and waits to be added to its next generation. */
    void rejoin() throws IOException {
        stopGroup();
        host().destroy(GROUP);
        storage.set(Ledger.Saved.EMPTY);
        how = GroupStart.JOIN;
        startGroup();
    }

    void startGroup() throws IOException {
        ledger = new Ledger(version, run.history, storage);
        StateMachine<String> machine = program.isStaged() ? ledger.staged() : ledger;
        SessionLimits limits = new SessionLimits(run.chance.between(1, 8),
                run.chance.between(200, 3_000), Duration.ofSeconds(run.chance.between(4, 120)));
        run.bed.tell("host " + id + " starts the group in version " + version + " with " + limits);
        if (version < program.sessionsVersion()) {
            host().start(config(GROUP, how), machine);
        } else {
            var wrapped = new SessionStateMachine<>(machine, Ledger.CODEC, limits);
            withSessions = host().start(config(GROUP, how),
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

    private GroupConfig config(long group, GroupStart start) {
        return GroupConfig.builder(group, start, program.founders())
                .snapshotCount(run.chance.oneOf(List.of(7L, 40L, 100_000L)))
                .catchUpEntries(run.chance.oneOf(List.of(0L, 5_000L)))
                .limits(GroupLimits.DEFAULT.withProposalBytesMax(COMMAND_BYTES_MAX)
                        .withApplyBatchCountMax(run.chance.between(1, 20)))
                .build();
    }
}
