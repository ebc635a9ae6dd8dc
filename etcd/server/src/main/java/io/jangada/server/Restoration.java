// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.jangada.server.backup.RevisionBump;
import io.jangada.server.backup.SnapshotStatus;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.restore.SnapshotRestore;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Creates a member's data directory from a snapshot file. The member belongs to a new cluster; the IDs follow from the configuration. If
 * all members are restored from the same file with the same options, their cluster starts with the state in the file.
 *
 * <p>The new cluster refuses the members of the old one. A restore replaces what an interrupted one has left. It blocks the calling thread.
 */
public final class Restoration {
    private Restoration() {}

    /**
     * Restores one member.
     *
     * @param config of the member, made by {@link ServerConfig.Builder#buildForRestore}
     * @param snapshot the file
     * @param skipDigest accepts a file whose SHA-256 is wrong or missing, such as a copied database
     * @return the status of the file's content
     * @throws StartException if a directory is not empty, another process restores to it, or the flags for the initial cluster do not fit
     *     together
     * @throws IOException if the file is refused, or the disk fails; then the data directory has no member, or the complete one
     */
    public static SnapshotStatus restore(ServerConfig config, Path snapshot, boolean skipDigest,
            RevisionBump bump) throws StartException, IOException {
        Libraries.check();
        return SnapshotRestore.run(config, snapshot, skipDigest, bump);
    }
}
