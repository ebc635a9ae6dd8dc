// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.repair;

import io.jangada.raft.ReadOnlyMode;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.simulation.internal.seed.Chance;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** What the operator of a {@link RepairRun} knows of a group, and what its clients have seen. */
final class RepairGroup {
    private static final String ONE_HISTORY = "a repair loses no write";
    /** Half of the default, so that a run needs less virtual time. */
    private static final int ELECTION_TICKS = 5;
    private static final List<Integer> OPENING_LIMITS_MILLIS = List.of(0, 30, 300, 600);

    /** The kind of state machines that the groups of a run have. */
    enum States {
        PLAIN, DIRECTORIES, SLOW_TO_OPEN
    }

    final long number;
    final boolean isPersistent;
    /** Whether the state is a {@link TallyDirectory}. */
    final boolean isDirectory;
    /** The longest time that the state machine takes in {@code recover}. */
    final int openingMillisMax;
    /** The voters after the operator's last finished change. A repair must not change them for good. */
    final Set<Long> voters;
    /** The founders that have not applied a leader's entry yet. */
    final Set<Long> founding;
    /** The members that have joined, and were not seen to vote yet. */
    final Set<Long> joining = new TreeSet<>();

    private final long snapshotCount;
    private final long catchUpEntries;
    private final ReadOnlyMode reads;
    private final Map<Long, Long> hashByCount = new HashMap<>();
    private long seenCount;
    private long commandCount;

    RepairGroup(long number, Collection<Long> founders, Chance chance, States states) {
        isDirectory = states == States.DIRECTORIES;
        openingMillisMax = states == States.SLOW_TO_OPEN ? chance.oneOf(OPENING_LIMITS_MILLIS) : 0;
        this.number = number;
        voters = new TreeSet<>(founders);
        founding = new TreeSet<>(founders);
        isPersistent = chance.once(2);
        snapshotCount = chance.oneOf(List.of(5L, 30L, 100_000L));
        catchUpEntries = chance.oneOf(List.of(2L, 5_000L));
        reads = chance.oneOf(List.of(ReadOnlyMode.values()));
    }

    GroupConfig config(GroupStart how, Collection<Long> members) {
        return Testbed.config(number, how, members).snapshotCount(snapshotCount)
                .catchUpEntries(catchUpEntries).readOnly(reads).electionTimeoutTicks(ELECTION_TICKS)
                .build();
    }

    Bytes nextCommand() {
        return Bytes.utf8(Long.toString(++commandCount));
    }

    /** The highest count that a call has returned. */
    long seenCount() {
        return seenCount;
    }

    /** Checks the result of {@code call}, which must count at least {@code countMin} commands. */
    void returned(String call, long countMin, Tally.Sum sum) {
        if (sum.count() < countMin) {
            throw new BrokenPromise(ONE_HISTORY, "%s of %s counts %s commands, and not %s or more"
                    .formatted(call, this, sum.count(), countMin));
        }
        if (hashByCount.computeIfAbsent(sum.count(), _ -> sum.hash()) != sum.hash()) {
            throw new BrokenPromise(ONE_HISTORY, "%s of %s shows a second history of %s commands"
                    .formatted(call, this, sum.count()));
        }
        seenCount = Math.max(seenCount, sum.count());
    }

    String settings() {
        return "directory=%s persistent=%s snapshotCount=%s catchUpEntries=%s reads=%s".formatted(
                isDirectory, isPersistent,
                snapshotCount, catchUpEntries, reads);
    }

    @Override
    public String toString() {
        return "group " + number;
    }
}
