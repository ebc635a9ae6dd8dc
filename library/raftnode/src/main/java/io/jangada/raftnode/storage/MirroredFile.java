// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.storage;

import static io.jangada.raftnode.wire.internal.FieldWriter.checksum;

import io.jangada.raft.model.Bytes;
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
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A table by group, in a file that is replaced as a whole. Its two halves are equal, and each has a CRC-32C, so one may be damaged. The
 * methods block, and only one thread writes at a time.
 *
 * @param alignmentBytes each half is padded to a multiple of this
 */
public record MirroredFile(Disk disk, Path directory, String name, WalIdentity owner,
        int alignmentBytes) {

    /** Room for hundreds of thousands of groups. */
    public static final int BYTES_MAX = 64 << 20;
    private static final int VERSION = 1;

    /**
     * Reads the table, which is empty without a file.
     *
     * @param ifDamaged the consequence and the remedy, for the exception. A file that cannot be read never counts as empty
     */
    public <T> Map<Long, T> read(Function<FieldReader, T> reader, String ifDamaged)
            throws IOException {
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
                return decode(new FieldReader(Bytes.copyOf(all.slice(start, contentBytes))),
                        reader);
            }
        }
        throw new IOException(path() + " is corrupt, so " + ifDamaged);
    }

    private <T> Map<Long, T> decode(FieldReader in, Function<FieldReader, T> reader)
            throws IOException {
        try {
            int version = in.int32();
            if (version != VERSION) {
                throw new IOException(path() + " has version " + version
                        + ", but this release reads version " + VERSION
                        + ": use the release that wrote the file");
            }
            WalIdentity written = new WalIdentity(in.int64(), in.int64());
            if (!written.equals(owner)) {
                throw new IOException(path() + " belongs to " + written + ", not to " + owner
                        + ": check the directory, the cluster ID and the member ID");
            }
            return in.map(Integer.MAX_VALUE, () -> reader.apply(in));
        } catch (MalformedFieldException malformed) {
            throw new IOException(path() + " is malformed: it has " + malformed.getMessage(),
                    malformed);
        }
    }

    /** Replaces the file durably. */
    public <T> void write(Map<Long, T> table, BiConsumer<T, FieldWriter> writer)
            throws IOException {
        FieldWriter out = new FieldWriter().int32(VERSION).int64(owner.clusterId())
                .int64(owner.memberId());
        out.map(table, row -> writer.accept(row, out));
        int paddingBytes = Math.floorMod(-out.toBytes().size() - Integer.BYTES, alignmentBytes);
        out.bytes(Bytes.wrap(new byte[paddingBytes]));
        Bytes half = out.int32(checksum(out.toBytes().asByteBuffer())).toBytes();
        ByteBuffer all = ByteBuffer.allocate(checked(2L * half.size()));
        half.copyTo(all);
        half.copyTo(all);
        Path next = directory.resolve(name + ".next");
        disk.delete(next);
        try (DiskFile file = disk.create(next)) {
            file.write(all.flip(), 0);
            file.force();
        }
        disk.rename(next, path());
        disk.syncDirectory(directory);
    }

    private Path path() {
        return directory.resolve(name);
    }

    private int checked(long bytes) throws IOException {
        if (bytes > BYTES_MAX) {
            throw new IOException(
                    path() + " is too large: " + bytes + " bytes, and the limit is " + BYTES_MAX);
        }
        return (int) bytes;
    }
}
