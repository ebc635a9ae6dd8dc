// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * The header of a snapshot file: magic number, format version, size, checksum, the writer, the last
 * entry, and the membership there. Immutable.
 *
 * @param writer the cluster and the member that made the file; another member may have received
 *     it
 */
record SnapshotHeader(WalIdentity writer, long group, EntryId id, ConfState confState) {

    static final int VERSION = 1;
    static final int FIXED_BYTES = 60;
    static final int BYTES_MAX = 1 << 20;
    private static final long MAGIC = 0x4a4e4744534e4150L; // JNGDSNAP
    private static final int CRC_AT = 16;

    ByteBuffer encode() {
        int bytes = FIXED_BYTES + ConfStateCodec.bytes(confState);
        if (bytes > BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the membership is too large: the snapshot header would have " + bytes
                            + " bytes, but the limit is " + BYTES_MAX);
        }
        ByteBuffer target = ByteBuffer.allocate(bytes);
        target.putLong(MAGIC).putInt(VERSION).putInt(bytes).putInt(0);
        target.putLong(writer.clusterId()).putLong(writer.memberId()).putLong(group);
        target.putLong(id.term()).putLong(id.index());
        ConfStateCodec.encode(confState, target);
        target.putInt(CRC_AT, checksum(target, bytes));
        return target.flip();
    }

    /** Reads the size of the header from its first bytes. */
    static int bytes(ByteBuffer fixed, Path path) throws IOException {
        checkMagic(fixed, path);
        checkVersion(fixed, path);
        return size(fixed, path);
    }

    private static void checkMagic(ByteBuffer fixed, Path path) throws SnapshotDamagedException {
        if (fixed.remaining() < FIXED_BYTES || fixed.getLong(0) != MAGIC) {
            throw new SnapshotDamagedException(path, 0, "this is not a snapshot file");
        }
    }

    private static void checkVersion(ByteBuffer fixed, Path path) throws WalVersionException {
        if (fixed.getInt(8) != VERSION) {
            throw new WalVersionException(path, VERSION, fixed.getInt(8));
        }
    }

    private static int size(ByteBuffer fixed, Path path) throws SnapshotDamagedException {
        int bytes = fixed.getInt(12);
        if (bytes < FIXED_BYTES || bytes > BYTES_MAX) {
            throw new SnapshotDamagedException(path, 12,
                    "the header has an invalid length of " + bytes + " bytes");
        }
        return bytes;
    }

    static SnapshotHeader read(DiskFile file, Path path) throws IOException {
        ByteBuffer fixed = ByteBuffer.allocate(FIXED_BYTES);
        file.read(fixed, 0);
        checkMagic(fixed.flip(), path);
        int bytes = size(fixed, path);
        ByteBuffer whole = ByteBuffer.allocate(bytes);
        if (file.read(whole, 0) < bytes) {
            throw new SnapshotDamagedException(path, file.bytes(), "the header is truncated");
        }
        whole.flip();
        if (!isIntact(whole)) {
            throw new SnapshotDamagedException(path, CRC_AT,
                    "the header's checksum does not match");
        }
        checkVersion(whole, path);
        whole.position(CRC_AT + Integer.BYTES);
        WalIdentity writer = new WalIdentity(whole.getLong(), whole.getLong());
        long group = whole.getLong();
        EntryId id = new EntryId(whole.getLong(), whole.getLong());
        ConfState confState = ConfStateCodec.decode(whole).orElseThrow(
                () -> new SnapshotDamagedException(path, FIXED_BYTES,
                        "the membership in the header is invalid"));
        return new SnapshotHeader(writer, group, id, confState);
    }

    /** Whether {@code whole}, which must be exactly a header, has a valid checksum. */
    static boolean isIntact(ByteBuffer whole) {
        return whole.getInt(CRC_AT) == checksum(whole, whole.limit());
    }

    /** The checksum in an encoded header. The chunks' checksums include it. */
    static int checksum(ByteBuffer whole) {
        return whole.getInt(CRC_AT);
    }

    int encodedBytes() {
        return FIXED_BYTES + ConfStateCodec.bytes(confState);
    }

    private static int checksum(ByteBuffer whole, int bytes) {
        CRC32C crc = new CRC32C();
        crc.update(whole.duplicate().position(0).limit(CRC_AT));
        crc.update(whole.duplicate().limit(bytes).position(CRC_AT + Integer.BYTES));
        return (int) crc.getValue();
    }
}
