// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.StateWriter;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

/**
 * The checksum of the state that the application has given this founder. The file has a magic number, which includes its version, the
 * group, its range of terms, that checksum, and a CRC-32C. Immutable.
 */
public record FirstStateFile(FileSets sets) {
    private static final int MAGIC = 0x4a465301;
    private static final int CHECKSUM_POSITION = 2 * Integer.BYTES + Long.BYTES;
    private static final int BYTES = CHECKSUM_POSITION + Long.BYTES + Integer.BYTES;

    /** Returns a writer of {@code state} that also creates this file, durably. */
    public StateWriter recording(StateWriter state, long term) {
        return out -> {
            MessageDigest hash = newHash();
            state.writeTo(new DigestOutputStream(out, hash));
            sets.disk.createDirectories(sets.root);
            try (DiskFile file = sets.disk.create(path())) {
                file.write(encode(term, ByteBuffer.wrap(hash.digest()).getLong()), 0);
                file.force();
            }
            sets.disk.syncDirectory(sets.root);
        };
    }

    /* Records that end with their own CRC-32C all have the same CRC-32C. */
    private static MessageDigest newHash() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(
                    "this JVM does not provide SHA-256: check its security providers", impossible);
        }
    }

    /** Empty if the file is missing or damaged, or belongs to another generation than {@code term}. Blocks. */
    public OptionalLong read(long term) throws IOException {
        if (Generations.range(term) == 0 || !sets.disk.exists(path())) {
            return OptionalLong.empty();
        }
        ByteBuffer stored = ByteBuffer.allocate(BYTES);
        try (DiskFile file = sets.disk.open(path())) {
            file.read(stored, 0);
        }
        long checksum = stored.getLong(CHECKSUM_POSITION);
        return stored.flip().equals(encode(term, checksum))
                ? OptionalLong.of(checksum)
                : OptionalLong.empty();
    }

    private ByteBuffer encode(long term, long checksum) {
        ByteBuffer all = ByteBuffer.allocate(BYTES).putInt(MAGIC).putLong(sets.group)
                .putInt(Generations.range(term)).putLong(checksum);
        CRC32C crc = new CRC32C();
        crc.update(all.slice(0, all.position()));
        return all.putInt((int) crc.getValue()).flip();
    }

    private Path path() {
        return sets.root.resolve("first-state");
    }
}
