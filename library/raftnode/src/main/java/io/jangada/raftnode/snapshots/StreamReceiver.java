// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.state.ReceivedSnapshot;
import io.jangada.wal.SnapshotReceiver;
import io.jangada.wal.SnapshotStore;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Receives a {@link StreamSnapshot}. */
record StreamReceiver(SnapshotStore store, SnapshotReceiver file) implements Receiver {

    @Override
    public long bytes() {
        return file.bytes();
    }

    @Override
    public void write(ByteBuffer part) throws IOException {
        file.write(part);
    }

    @Override
    public void suspend() throws IOException {
        file.suspend();
    }

    @Override
    public void resume() throws IOException {
        file.resume();
    }

    @Override
    public ReceivedSnapshot commit() throws IOException {
        return new StreamSnapshot(store, file.commit());
    }

    @Override
    public void abort() throws IOException {
        file.abort();
    }
}
