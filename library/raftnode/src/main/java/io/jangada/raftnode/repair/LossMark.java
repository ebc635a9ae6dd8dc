// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;

/** An empty file in the log's {@code directory}, which says that this host has lost data at some time. All methods block. Immutable. */
public record LossMark(Disk disk, Path directory) {
    private static final String FILE = "lost-data";

    boolean isLogSetAside() throws IOException {
        return disk.list(directory).stream().anyMatch(name -> name.endsWith(".wal.damaged"));
    }

    /** Whether the mark exists. */
    public boolean isSet() throws IOException {
        return disk.exists(directory.resolve(FILE));
    }

    /** Sets the mark durably. The directory must exist. */
    public void set() throws IOException {
        if (!isSet()) {
            disk.create(directory.resolve(FILE)).close();
        }
        disk.syncDirectory(directory);
    }
}
