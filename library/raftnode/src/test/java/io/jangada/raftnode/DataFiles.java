// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raftnode.repair.MarkerFiles;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Lists a member's directory without its marker. */
final class DataFiles {
    private DataFiles() {}

    static List<String> in(Disk disk, Path directory) throws IOException {
        return disk.list(directory).stream().filter(name -> !MarkerFiles.isMarker(name)).toList();
    }
}
