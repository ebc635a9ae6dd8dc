// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.datadir.StoredMember;
import io.jangada.server.internal.restore.MemberExport;
import java.nio.file.Path;

/**
 * Operations on a member that does not run. Its state can be saved after the cluster has lost its majority, when no client can log in. For
 * a command's thread, which it blocks.
 */
public final class StoppedMember {
    private StoppedMember() {}

    /**
     * Writes a snapshot file with the member's state and its whole log. That includes entries that this member does not know to be
     * committed, because clients may have seen them acknowledged. The member's own files do not change.
     *
     * @param config of the member; only its directories are used
     * @param file an empty file. Its directory also takes the temporary files
     * @throws StartException if there is no member, it runs, its data is damaged or was about to be rebuilt from the other members, or the
     *     file cannot be written
     */
    public static void save(ServerConfig config, Path file) throws StartException {
        Libraries.check();
        MemberExport.LogEnd _ = MemberExport.export(config, file);
    }

    /**
     * Frees the space of compacted revisions.
     *
     * @param config of the member; only its data directory is used
     * @throws StartException if there is no member, it runs, or its state is damaged
     */
    public static void defragment(ServerConfig config) throws StartException {
        Libraries.check();
        StoredMember.defragment(config);
    }
}
