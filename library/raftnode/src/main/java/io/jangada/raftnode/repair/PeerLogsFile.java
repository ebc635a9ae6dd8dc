// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import static io.jangada.raftnode.wire.internal.FieldWriter.checksum;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Keeps the peers' terms and commit indexes if the {@link MemberRecord} has no room for all. It has a CRC-32C, a version, the run that wrote
 * it, and the logs. Without this file, the member is a witness for fewer groups, so a failure is only logged. Thread-safe: one lock, held
 * while it writes. The host reads the file only before the first write.
 */
final class PeerLogsFile {
    static final String NAME = "peer-logs";
    private static final Logger LOGGER = System.getLogger(PeerLogsFile.class.getName());
    private static final int VERSION = 1;
    /** More than two million logs. */
    private static final int BYTES_MAX = 64 << 20;

    private final Disk disk;
    private final Path path;
    /** Written under the lock, read by any thread. */
    private volatile boolean hasFailed;

    PeerLogsFile(Disk disk, Path path) {
        this.disk = disk;
        this.path = path;
    }

    /** The logs by peer. Empty if the file is missing or unreadable, or if {@code record} does not remember the run that wrote it. */
    Map<Long, Map<Long, EntryId>> read(MemberRecord record) {
        try {
            if (!disk.exists(path)) {
                return Map.of();
            }
            FieldReader in = new FieldReader(content());
            return in.int32() == VERSION && record.remembers(Run.read(in))
                    ? in.map(BYTES_MAX, () -> in.map(BYTES_MAX, in::entryId))
                    : Map.of();
        } catch (IOException | MalformedFieldException e) {
            LOGGER.log(Level.WARNING,
                    "ignoring the unreadable file {0} ({1}); the peers will report their log positions again",
                    path,
                    e.getMessage());
            return Map.of();
        }
    }

    private Bytes content() throws IOException {
        try (DiskFile file = disk.open(path)) {
            if (file.bytes() > BYTES_MAX) {
                throw new IOException("the file is " + file.bytes()
                        + " bytes, which exceeds the limit of " + BYTES_MAX);
            }
            ByteBuffer all = ByteBuffer.allocate((int) file.bytes());
            file.read(all, 0);
            FieldReader in = new FieldReader(Bytes.copyOf(all.flip()));
            int expected = in.int32();
            Bytes content = in.rest();
            if (checksum(content.asByteBuffer()) != expected) {
                throw new IOException("the checksum of the file does not match its content");
            }
            return content;
        }
    }

    /** Replaces the file. The supplier runs under the lock, so the newest logs are written last. */
    synchronized void write(Run run, Supplier<Map<Long, Map<Long, EntryId>>> logs) {
        FieldWriter out = new FieldWriter().int32(VERSION);
        run.write(out);
        Bytes content = out.map(logs.get(), groups -> out.map(groups, out::entryId)).toBytes();
        try {
            replace(new FieldWriter().int32(checksum(content.asByteBuffer())).bytes(content)
                    .toBytes());
            hasFailed = false;
        } catch (IOException e) {
            LOGGER.log(hasFailed ? Level.DEBUG : Level.WARNING,
                    "cannot save the log positions of the peers to {0}"
                            + " ({1}); retrying later",
                    path,
                    e.getMessage());
            hasFailed = true;
        }
    }

    /** Whether the last write has failed. */
    boolean hasFailed() {
        return hasFailed;
    }

    private void replace(Bytes all) throws IOException {
        Path temporary = path.resolveSibling(NAME + ".new");
        disk.delete(temporary);
        try (DiskFile file = disk.create(temporary)) {
            file.write(all.asByteBuffer(), 0);
            file.force();
        } catch (IOException e) {
            disk.delete(temporary); // On a full disk, the log needs this room.
            throw e;
        }
        disk.rename(temporary, path);
        disk.syncDirectory(Objects.requireNonNull(path.getParent()));
    }
}
