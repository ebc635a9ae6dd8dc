// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.loop;

import io.jangada.network.SnapshotSink;
import io.jangada.network.SnapshotSource;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message.InstallSnapshot;
import io.jangada.raft.model.Snapshot;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.function.Predicate;

/** Streams a snapshot's data in parts, apart from its message. */
final class SnapshotTransfer {
    private SnapshotTransfer() {}

    static InstallSnapshot withData(InstallSnapshot message, Bytes data) {
        var snapshot = new Snapshot(message.snapshot().id(), message.snapshot().confState(), data);
        return new InstallSnapshot(message.from(), message.to(), message.term(), snapshot);
    }

    record Source(Bytes data) implements SnapshotSource {
        @Override
        public long totalBytes() {
            return data.size();
        }

        @Override
        public long contentId() {
            return 0; // All members encode the same state to the same bytes.
        }

        @Override
        public void read(long position, ByteBuffer target) {
            int end = (int) Math.min(data.size(), position + target.remaining());
            data.slice((int) position, end).copyTo(target);
        }

        @Override
        public void close() {}
    }

    record Sink(InstallSnapshot header, ByteArrayOutputStream data, Predicate<InstallSnapshot> step)
            implements
                SnapshotSink {
        @Override
        public long position() {
            return 0;
        }

        @Override
        public void write(long position, Bytes part) {
            data.writeBytes(part.toByteArray());
        }

        @Override
        public boolean complete() {
            return step.test(withData(header, Bytes.wrap(data.toByteArray())));
        }

        @Override
        public void abort() {}
    }
}
