// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.internal;

import io.jangada.raft.storage.Storage;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.host.ApiAccess;
import io.jangada.raftnode.host.RunningNode;
import io.jangada.raftnode.snapshots.WorkingState;
import io.jangada.raftnode.status.internal.DirectoryProbe;
import java.util.Optional;

/** What only the test kit, the simulator and tests need to reach in a group. Thread-safe; never blocks. */
public final class TestHooks {
    private TestHooks() {}

    /** Empty unless the group has a {@code DirectoryState}. {@code listener} follows its calls from now on. */
    public static Optional<DirectoryProbe> probeDirectory(RaftNode<?> node,
            DirectoryProbe.Listener listener) {
        return running(node).directoryState().map(state -> state.probe(listener));
    }

    /** The same for a state machine that no group runs. */
    public static Optional<DirectoryProbe> probeDirectory(StateMachine<?> machine) {
        return WorkingState.in(machine).map(state -> state.probe(new DirectoryProbe.Listener() {}));
    }

    /** Lets a new group replace the data of a {@code DirectoryState} in {@code machine} that does not implement {@code hasData}. */
    public static void assumeNoData(StateMachine<?> machine) {
        WorkingState.in(machine).ifPresent(WorkingState::assumeNoData);
    }

    /** The stable log. It belongs to the node loop. */
    public static Storage storage(RaftNode<?> node) {
        return running(node).reported().storage();
    }

    /** Whether {@code peer} has told this run what it knows of this member's promises. */
    public static boolean hasAnswerOf(RaftNode<?> node, long peer) {
        return running(node).reported().votingRight().hasAnswerOf(peer);
    }

    /** See {@link GroupInternals#lazy}. */
    public static boolean isLazy(RaftNode<?> node) {
        return running(node).group().laziness().isLazy();
    }

    private static RunningNode<?> running(RaftNode<?> node) {
        return ApiAccess.get().node().apply(node);
    }
}
