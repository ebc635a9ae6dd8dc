// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.StateWriter;
import io.jangada.raftnode.log.LogTail;
import io.jangada.raftnode.loops.LogLevels;
import io.jangada.raftnode.loops.Loggers;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.snapshots.SnapshotDirectory;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.SnapshotWriter;
import io.jangada.wal.WalIdentity;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * Turns an export into the first snapshot of a new group, whose only voter is this member. One member begins, and the others get its state:
 * so no two members of the group can begin from different exports. For the thread that starts the group.
 *
 * <p>The new log begins far beyond the export's end. The old group may have gone on after the export, and its indexes live on outside, as
 * the IDs of sessions for example. A client of such a session must find it expired, and not find another client's. The gap has a random
 * part, because the same export may begin one group after the other.
 */
record NewGroup(GroupConfig config, StateMachine<?> machine, UnaryOperator<Entry> standIn,
        WalIdentity host,
        SnapshotDirectory snapshots, RandomGenerator random, LogLevels levels) {

    private static final Logger LOGGER = Loggers.named("NewGroup");
    /** The least gap: 100,000 entries a second need four months to fill it. */
    private static final long GAP_MIN = 1L << 40;
    private static final long GAP_MAX = 1L << 44;

    /** Applies the export, and writes the result as a durable snapshot. Returns the mark with which the log must begin. */
    SnapshotMark firstSnapshot(Path export) throws IOException {
        if (config.members().size() > 1) {
            throw new IllegalArgumentException("a group begins from an export with one member, not "
                    + config.members().size()
                    + ": start the others with GroupStart.JOIN, and add them");
        }
        return new ExportFile(snapshots.disk(), export).read(this::firstSnapshot);
    }

    private SnapshotMark firstSnapshot(ExportFile.Head head, InputStream exported)
            throws IOException {
        if (head.clusterId() == host.clusterId()) {
            throw new IllegalArgumentException("the export and this host both have cluster ID "
                    + Long.toHexString(head.clusterId()) + ": give the host a new one, which keeps"
                    + " the old members out of the new group");
        }
        LogTail tail = head.tail().skipping(config, standIn);
        long term = Generations.inFirstRange(tail.last().term());
        // An interrupted attempt leaves a snapshot of this term. A group that has run from it has a higher one.
        if (snapshots.store().newest(config.group())
                .filter(file -> file.id().term() != term || file.id().index() < GAP_MIN)
                .isPresent()) {
            throw Remains.inTheWay(config.group());
        }
        // A state machine may rely on these two calls coming first.
        boolean isPersistent = machine.isPersistent();
        AppliedState unusedState = machine.recover();
        var saved = new BufferedInputStream(exported);
        saved.mark(1);
        boolean isEmpty = saved.read() < 0;
        saved.reset();
        if (isEmpty && Generations.isEmptyStart(tail.base().last()) && !isPersistent) {
            machine.initialize(tail.base()); // The group had failed before its first snapshot.
        } else {
            machine.restore(tail.base(), saved);
        }
        tail.applyTo(machine, config);
        SnapshotMark first = new SnapshotMark(
                new EntryId(term, tail.last().index() + random.nextLong(GAP_MIN, GAP_MAX)),
                ConfState.ofVoters(List.of(host.memberId())));
        snapshots.store().deleteBefore(config.group(), Long.MAX_VALUE); // Left by an interrupted attempt.
        try (StateSnapshot state = machine.snapshot()) {
            write(snapshots.store(), config.group(), first, state);
        }
        LOGGER.log(levels.of(Level.INFO, "group begins from an export", config.group()),
                "group begins from an export group=" + config.group()
                        + " oldCluster=" + Long.toHexString(head.clusterId()) + " oldGroup="
                        + head.group()
                        + " oldLast=" + tail.last()
                        + " index=" + first.index());
        return first;
    }

    /** Writes {@code state} as the durable snapshot at {@code first}. */
    static void write(SnapshotStore store, long group, SnapshotMark first, StateWriter state)
            throws IOException {
        try (SnapshotWriter out = store.begin(group, first.id(), first.confState(), 0)) {
            state.writeTo(out);
            out.commit();
        }
    }
}
