// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.network.SnapshotSource;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.state.ReceivedSnapshot;
import io.jangada.wal.SnapshotFile;
import io.jangada.wal.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;

/** A state that {@link StateSnapshot#writeTo} wrote, in one file of the store. Immutable. */
record StreamSnapshot(SnapshotStore store,
        SnapshotFile file) implements ReceivedSnapshot, SendableSnapshot {

    private static final Logger LOGGER = System.getLogger(Snapshots.class.getName());

    @Override
    public AppliedState at() {
        return new AppliedState(file.id(), file.confState());
    }

    @Override
    public long bytes() {
        return file.bytes();
    }

    @Override
    public void restoreInto(StateMachine<?> machine) throws IOException {
        try (InputStream in = file.open()) {
            machine.restore(at(), in);
        }
    }

    @Override
    public void release() {
        store.release(file);
    }

    @Override
    public SnapshotSource open() throws IOException {
        return new Source(file.bytes(), file.contentId(), file.raw());
    }

    @Override
    public String toString() {
        return file.toString();
    }

    private record Source(long totalBytes, long contentId,
            SnapshotFile.Raw raw) implements SnapshotSource {
        @Override
        public void read(long position, ByteBuffer target) throws IOException {
            raw.read(position, target);
        }

        @Override
        public void close() {
            try {
                raw.close();
            } catch (IOException e) {
                LOGGER.log(Level.WARNING,
                        "failed to close a snapshot file after reading it, continuing", e);
            }
        }
    }
}
