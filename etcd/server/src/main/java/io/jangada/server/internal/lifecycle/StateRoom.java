// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.mvcc.rocksdb.RoomListener;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.wal.disk.NoRoom;
import org.jspecify.annotations.Nullable;

/**
 * Tells the group whether the disk has room for the state, and when the database stalls writes. If the database does not recover once
 * there is room, restarts the member. Thread-safe.
 */
final class StateRoom implements RoomListener {
    private final Runnable restart;
    /** Guarded by the lock. */
    private boolean isFull;
    private boolean isStalled;
    private @Nullable RaftNode<?> node;

    /**
     * Creates the listener.
     *
     * @param restart stops the member so that it is started again
     */
    StateRoom(Runnable restart) {
        this.restart = restart;
    }

    @Override
    public synchronized void full(boolean full) {
        isFull = full;
        if (node != null) {
            node.stateFull(full);
        }
    }

    @Override
    public synchronized void stalled(boolean stalled) {
        isStalled = stalled;
        if (node != null) {
            GroupInternals.of(node).throttled(stalled);
        }
    }

    @Override
    public boolean isNoRoom(String reason) {
        return NoRoom.isNoRoom(reason);
    }

    @Override
    public void stuck() {
        restart.run();
    }

    /** Connects the group that the state belongs to. */
    synchronized void attach(RaftNode<?> started) {
        node = started;
        started.stateFull(isFull);
        stalled(isStalled);
    }
}
