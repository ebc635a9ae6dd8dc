// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import static io.jangada.raftnode.wire.internal.FieldWriter.checksum;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.protocol.internal.Lineage;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The file of the {@link ValidGenerations}. Its two halves are equal, and each has a CRC-32C, so one may be damaged. A host that knows of no
 * recovery has no file. The methods block, and only one thread writes at a time.
 */
record LineageFile(Disk disk, Path directory, WalIdentity owner) {

    static final String NAME = "recoveries";
    /** Room for a million groups with one recovery each. */
    static final int BYTES_MAX = 64 << 20;
    private static final int VERSION = 1;

    /** Reads the lineages by group. A file that cannot be read never counts as empty: fenced members would then serve again. */
    Map<Long, Lineage> read() throws IOException {
        if (!disk.exists(path())) {
            return Map.of();
        }
        ByteBuffer all;
        try (DiskFile file = disk.open(path())) {
            all = ByteBuffer.allocate(checked(file.bytes()));
            file.read(all, 0);
        }
        int halfBytes = all.capacity() / 2;
        int contentBytes = halfBytes - Integer.BYTES;
        for (int start : List.of(0, halfBytes)) {
            if (contentBytes > 0 && all
                    .getInt(start + contentBytes) == checksum(all.slice(start, contentBytes))) {
                return decode(new FieldReader(Bytes.copyOf(all.slice(start, contentBytes))));
            }
        }
        throw new IOException(path()
                + " is damaged, so this host cannot tell which of its groups a recovery has replaced: move the file away,"
                + " and keep clients away until the host has reached its peers, which tell it again");
    }

    private Map<Long, Lineage> decode(FieldReader in) throws IOException {
        try {
            int version = in.int32();
            if (version != VERSION) {
                throw new IOException(path() + " has version " + version
                        + ", and this release reads version " + VERSION);
            }
            WalIdentity written = new WalIdentity(in.int64(), in.int64());
            if (!written.equals(owner)) {
                throw new IOException(path() + " belongs to " + written + ", not to " + owner);
            }
            return in.map(Integer.MAX_VALUE, () -> Lineage.read(in));
        } catch (MalformedFieldException malformed) {
            throw new IOException(path() + " has " + malformed.getMessage(), malformed);
        }
    }

    /** Replaces the file durably. */
    void write(Map<Long, Lineage> lineages) throws IOException {
        FieldWriter out = new FieldWriter().int32(VERSION).int64(owner.clusterId())
                .int64(owner.memberId());
        out.map(lineages, lineage -> lineage.write(out));
        Bytes half = out.int32(checksum(out.toBytes().asByteBuffer())).toBytes();
        ByteBuffer all = ByteBuffer.allocate(checked(2L * half.size()));
        half.copyTo(all);
        half.copyTo(all);
        Path next = directory.resolve(NAME + ".next");
        disk.delete(next);
        try (DiskFile file = disk.create(next)) {
            file.write(all.flip(), 0);
            file.force();
        }
        disk.rename(next, path());
        disk.syncDirectory(directory);
    }

    private Path path() {
        return directory.resolve(NAME);
    }

    private int checked(long bytes) throws IOException {
        if (bytes > BYTES_MAX) {
            throw new IOException(path() + " takes " + bytes + " bytes, above " + BYTES_MAX);
        }
        return (int) bytes;
    }
}
