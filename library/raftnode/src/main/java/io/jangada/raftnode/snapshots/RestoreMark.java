// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import java.io.IOException;
import java.nio.file.Path;

/**
 * An empty file, which exists from the beginning of a restore from an export until the group's first start. Without it, the group's
 * snapshots are not leftovers of a restore. The log cannot show that, because it may be lost or outdated. All methods block. Immutable.
 */
public record RestoreMark(FileSets sets) {
    public boolean isSet() throws IOException {
        return sets.disk.exists(path());
    }

    /** Call this before the restore writes any other file. */
    public void set() throws IOException {
        sets.disk.createDirectories(sets.root);
        if (!isSet()) {
            sets.disk.create(path()).close();
        }
        sets.disk.syncDirectory(sets.root);
    }

    /** Call this before the group runs. */
    public void clear() throws IOException {
        if (isSet()) {
            sets.disk.delete(path());
            sets.disk.syncDirectory(sets.root);
        }
    }

    private Path path() {
        return sets.root.resolve("restoring");
    }
}
