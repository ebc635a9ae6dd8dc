// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.internal.SmallFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Keeps the peers' terms and commit indexes if the {@link MemberRecord} has no room for all. It has a version, the run that wrote it, and
 * the logs. Without this file, the member is a witness for fewer groups, so a failure is only logged. Thread-safe: one lock, held
 * while it writes. The host reads the file only before the first write.
 */
final class PeerLogsFile {
    private static final Logger LOGGER = System.getLogger(PeerLogsFile.class.getName());
    private static final int VERSION = 1;

    private final SmallFile file;
    /** Written under the lock, read by any thread. */
    private volatile boolean hasFailed;

    PeerLogsFile(Disk disk, Path directory) {
        file = HostFile.PEER_LOGS.file(disk, directory);
    }

    /** The logs by peer. Empty if the file is missing or unreadable, or if {@code record} does not remember the run that wrote it. */
    Map<Long, Map<Long, EntryId>> read(MemberRecord record) {
        FieldReader in = new FieldReader(file.tryRead().orElse(Bytes.EMPTY));
        try {
            return in.hasMore() && in.int32() == VERSION && record.remembers(Run.read(in))
                    ? in.map(Integer.MAX_VALUE, () -> in.map(Integer.MAX_VALUE, in::entryId))
                    : Map.of();
        } catch (MalformedFieldException _) {
            return Map.of();
        }
    }

    /** Replaces the file. The supplier runs under the lock, so the newest logs are written last. */
    synchronized void write(Run run, Supplier<Map<Long, Map<Long, EntryId>>> logs) {
        FieldWriter out = new FieldWriter().int32(VERSION);
        run.write(out);
        try {
            file.replace(out.map(logs.get(), groups -> out.map(groups, out::entryId)).toBytes());
            hasFailed = false;
        } catch (IOException e) {
            LOGGER.log(hasFailed ? Level.DEBUG : Level.WARNING,
                    "cannot save the log positions of the peers to {0}"
                            + " ({1}); retrying later",
                    file.path(), e.getMessage());
            hasFailed = true;
        }
    }

    /** Whether the last write has failed. */
    boolean hasFailed() {
        return hasFailed;
    }
}
