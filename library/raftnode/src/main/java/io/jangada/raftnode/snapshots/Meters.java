// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.SnapshotProgress;
import io.jangada.raftnode.SnapshotProgress.Step;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** The progress of a group's snapshots: one meter for each step that is running. Thread-safe: a list that is copied on each change. */
final class Meters {
    private record Reading(Step step, long index, long peer, long doneBytes,
            OptionalLong totalBytes) implements SnapshotProgress {}

    private final List<Meter> running = new CopyOnWriteArrayList<>();

    /** Begins a step of unknown size. */
    Meter begin(Step step, long index) {
        return begin(new Reading(step, index, 0, 0, OptionalLong.empty()));
    }

    Meter begin(Step step, long index, long peer, long totalBytes) {
        return begin(new Reading(step, index, peer, 0, OptionalLong.of(totalBytes)));
    }

    private Meter begin(Reading first) {
        Meter meter = new Meter(first);
        running.add(meter);
        return meter;
    }

    List<SnapshotProgress> read() {
        return running.stream().map(Meter::read).toList();
    }

    /** Counts the bytes of one step, until it is closed. One thread at a time counts. */
    final class Meter implements AutoCloseable {
        private final Reading first;
        private final AtomicLong doneBytes = new AtomicLong();

        private Meter(Reading first) {
            this.first = first;
        }

        void doneTo(long bytes) {
            doneBytes.setRelease(bytes);
        }

        void add(long bytes) {
            doneTo(doneBytes.getPlain() + bytes);
        }

        /** A stream that writes to {@code target} and counts the bytes. */
        OutputStream counting(OutputStream target) {
            return new FilterOutputStream(target) {
                @Override
                public void write(int value) throws IOException {
                    out.write(value);
                    add(1);
                }

                @Override
                public void write(byte[] source, int from, int count) throws IOException {
                    out.write(source, from, count);
                    add(count);
                }
            };
        }

        private SnapshotProgress read() {
            return new Reading(first.step(), first.index(), first.peer(), doneBytes.get(),
                    first.totalBytes());
        }

        @Override
        public void close() {
            running.remove(this);
        }
    }
}
