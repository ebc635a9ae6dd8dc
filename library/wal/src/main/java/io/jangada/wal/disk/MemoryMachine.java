// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The machine of a {@link MemoryDisk}: when it crashes, and which locks and files its process holds. Guarded by its disk. */
final class MemoryMachine {
    private long operations;
    private long crashAt = Long.MAX_VALUE;
    private boolean crashed;
    private Run run = new Run();

    /** The locks and files of one run of the process. A lock or file remembers its run, so closing it never affects a later run. */
    static final class Run {
        final Set<Path> locked = new TreeSet<>();
        /** Has a file once for each of its handles. */
        final List<MemoryNode> openFiles = new ArrayList<>();
    }

    Run run() {
        return run;
    }

    long operations() {
        return operations;
    }

    void crashAt(long operation) {
        crashAt = operation;
    }

    void crash() {
        crashed = true;
    }

    boolean isCrashed() {
        return crashed;
    }

    void restart() {
        crashed = false;
        crashAt = Long.MAX_VALUE;
        run = new Run();
    }

    void checkUp() throws DiskCrashedException {
        if (crashed) {
            throw new DiskCrashedException();
        }
    }

    /**
     * Counts an operation, and crashes if {@link #crashAt(long)} has chosen it. Call this after the
     * operation's effect is visible, and before it is durable.
     */
    void countOperation() throws DiskCrashedException {
        operations++;
        if (operations >= crashAt) {
            crashed = true;
            throw new DiskCrashedException();
        }
    }
}
