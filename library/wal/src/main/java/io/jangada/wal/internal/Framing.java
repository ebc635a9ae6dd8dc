// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.internal;

import io.jangada.raft.model.Bytes;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * How a {@link SmallFile} protects its content, which has its own version. A checksum is a big-endian CRC-32C.
 *
 * <p>The framings and their temporary names differ only because releases have stored them so. A release thus deletes the temporary files of
 * any other. Prefer {@link #CHECKSUM_LAST} for a new file, or {@link #MIRRORED_SECTORS} if the file must not be lost.
 */
public enum Framing {
    /** Only the content. */
    NONE(".tmp"),
    /** The content, and its checksum. */
    CHECKSUM_LAST(".tmp"),
    /** The checksum, and the content. */
    CHECKSUM_FIRST(".new"),
    /** Two equal halves like {@link #CHECKSUM_LAST}, so one may be damaged. */
    MIRRORED(".next"),
    /** Like {@link #MIRRORED}, but the halves share no sector. Zeros pad the content, and the reader gets them too. */
    MIRRORED_SECTORS(".next");

    private static final int SECTOR_BYTES = 4_096;

    private final String temporarySuffix;

    Framing(String temporarySuffix) {
        this.temporarySuffix = temporarySuffix;
    }

    /** What the name of a file's temporary adds to the file's own name. */
    public String temporarySuffix() {
        return temporarySuffix;
    }

    /** The CRC-32C of the remaining bytes of {@code content}, whose position stays. */
    public static int checksum(ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(content.duplicate());
        return (int) crc.getValue();
    }

    ByteBuffer wrap(Bytes content) {
        ByteBuffer plain = content.asByteBuffer();
        int bytes = content.size() + Integer.BYTES;
        return switch (this) {
            case NONE -> plain;
            case CHECKSUM_LAST -> withChecksum(plain, bytes);
            case CHECKSUM_FIRST ->
                ByteBuffer.allocate(bytes).putInt(checksum(plain)).put(plain).flip();
            case MIRRORED -> twice(withChecksum(plain, bytes));
            case MIRRORED_SECTORS ->
                twice(withChecksum(plain, Math.ceilDiv(bytes, SECTOR_BYTES) * SECTOR_BYTES));
        };
    }

    private static ByteBuffer withChecksum(ByteBuffer content, int bytes) {
        ByteBuffer all = ByteBuffer.allocate(bytes).put(content).clear();
        int end = bytes - Integer.BYTES;
        return all.putInt(end, checksum(all.slice(0, end)));
    }

    private static ByteBuffer twice(ByteBuffer half) {
        return ByteBuffer.allocate(2 * half.remaining()).put(half.duplicate()).put(half).flip();
    }

    /** The content of the file {@code all}; empty if the file is damaged. */
    Optional<Bytes> unwrap(ByteBuffer all) {
        int half = all.limit() / 2;
        return switch (this) {
            case NONE -> Optional.of(Bytes.copyOf(all));
            case CHECKSUM_LAST, CHECKSUM_FIRST -> checked(all);
            case MIRRORED, MIRRORED_SECTORS ->
                checked(all.slice(0, half)).or(() -> checked(all.slice(half, half)));
        };
    }

    /* The checksum of no bytes is 0. So the content must not be empty, or four zeros would pass. */
    private Optional<Bytes> checked(ByteBuffer copy) {
        int bytes = copy.limit() - Integer.BYTES;
        if (bytes <= 0) {
            return Optional.empty();
        }
        ByteBuffer content = copy.slice(this == CHECKSUM_FIRST ? Integer.BYTES : 0, bytes);
        return copy.getInt(this == CHECKSUM_FIRST ? 0 : bytes) == checksum(content)
                ? Optional.of(Bytes.copyOf(content))
                : Optional.empty();
    }
}
