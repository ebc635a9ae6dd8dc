// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raftnode.protocol.internal.Lineage;
import io.jangada.raftnode.storage.MirroredFile;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** The file of the {@link ValidGenerations}. A host that knows of no recovery has none. The methods block; one thread writes at a time. */
record LineageFile(Disk disk, Path directory, WalIdentity owner) {

    static final String NAME = "recoveries";

    /** Reads the lineages by group. */
    Map<Long, Lineage> read() throws IOException {
        return file().read(Lineage::read,
                "this host cannot tell which of its groups were replaced by a disaster recovery. To start without"
                        + " that information, move the file away. The peers will send the information again, so"
                        + " keep clients away until this host has connected to its peers");
    }

    /** Replaces the file durably. */
    void write(Map<Long, Lineage> lineages) throws IOException {
        file().write(lineages, Lineage::write);
    }

    private MirroredFile file() {
        return new MirroredFile(disk, directory, NAME, owner, 1);
    }
}
