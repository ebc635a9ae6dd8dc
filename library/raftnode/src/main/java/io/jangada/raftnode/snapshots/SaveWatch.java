// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToLongFunction;

/** Checks the {@link SaveHealth} of a host's directory states in the background. They share one disk. This wakes no group. Thread-safe. */
public final class SaveWatch {
    private static final Logger LOGGER = System.getLogger(SaveWatch.class.getName());

    private final SnapshotDirectory directory;
    private final Set<SaveHealth> watched = new CopyOnWriteArraySet<>();
    private final AtomicBoolean isChecking = new AtomicBoolean();

    public SaveWatch(SnapshotDirectory directory) {
        this.directory = directory;
    }

    void add(SaveHealth health) {
        watched.add(health);
    }

    void remove(SaveHealth health) {
        watched.remove(health);
    }

    /** Begins a check, unless one runs. Does not block. */
    public void maybeCheck() {
        if (!watched.isEmpty() && isChecking.compareAndSet(false, true)) {
            directory.fileWork().execute(this::check);
        }
    }

    private void check() {
        try {
            long freeBytes = directory.store().freeBytes();
            boolean isSpaceTight = freeBytes / 2 < sum(SaveSpace::bytes);
            watched.forEach(health -> health.maybeInspect(isSpaceTight));
            long growthBytes = sum(SaveSpace::growthBytes);
            watched.forEach(health -> health.checkSpace(freeBytes, growthBytes));
        } catch (IOException failed) {
            LOGGER.log(Level.DEBUG,
                    "failed to read the free disk space, will retry at the next check", failed);
        } finally {
            isChecking.set(false);
        }
    }

    private long sum(ToLongFunction<SaveSpace> bytes) {
        return watched.stream().map(SaveHealth::space).mapToLong(bytes).sum();
    }
}
