// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.Bytes;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.DiskFullException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A small record in its own file, which is always replaced as a whole. The file has two slots
 * with the same content. They are written and forced one after the other, so an incomplete write, a
 * damaged sector or a flipped bit leaves one slot intact. The size never changes, so the file can
 * be written on a full disk. For one thread.
 *
 * <pre>
 *  0 int   checksum of everything that follows, up to the end of the content
 *  4 int   version of the content
 *  8 long  number of writes; the slot with the higher number is newer
 * 16 int   size of the content
 * 20       content
 * </pre>
 */
public final class SlotFile implements Closeable {
    private static final int VERSION_AT = 4;
    private static final int WRITES_AT = 8;
    private static final int BYTES_AT = 16;
    private static final int HEAD_BYTES = 20;
    private static final int SLOTS = 2;

    private final Path path;
    private final DiskFile file;
    private final int version;
    private final int slotBytes;
    private long writes;
    private Optional<Bytes> content = Optional.empty();
    private boolean damaged;

    private SlotFile(Path path, DiskFile file, int version, int slotBytes) {
        this.path = path;
        this.file = file;
        this.version = version;
        this.slotBytes = slotBytes;
    }

    /**
     * Opens or creates the file.
     *
     * @param version the version of the content's format
     * @param slotBytes the size of a slot, including 20 bytes for its header; always the same
     *     for a file
     * @throws WalVersionException if the content has another version; the file is unchanged
     * @throws IOException if the disk fails. Damage does not throw: see {@link #isDamaged}
     */
    public static SlotFile open(Disk disk, Path path, int version, int slotBytes)
            throws IOException {
        boolean isThere = disk.exists(path);
        DiskFile file = isThere ? disk.open(path) : disk.create(path);
        boolean opened = false;
        try {
            SlotFile slots = new SlotFile(path, file, version, slotBytes);
            if (isThere) {
                slots.read();
            }
            file.preallocate((long) SLOTS * slotBytes);
            file.force();
            Path directory = path.getParent();
            if (directory != null) {
                disk.syncDirectory(directory);
            }
            opened = true;
            return slots;
        } finally {
            if (!opened) {
                file.close();
            }
        }
    }

    /** Where the file is. */
    public Path path() {
        return path;
    }

    /** The content that was written last; empty if there is none, or no slot is intact. */
    public Optional<Bytes> content() {
        return content;
    }

    /** Whether the file has content, but no slot is intact. */
    public boolean isDamaged() {
        return damaged;
    }

    /**
     * Replaces the content, durably.
     *
     * @throws IllegalArgumentException if it does not fit into a slot
     * @throws DiskFullException if there is no room, which may happen on copy-on-write file
     *     systems; write the content again later
     * @throws WalFailedException if the disk fails; the file then has the old content or the
     *     new one
     */
    public void write(Bytes next) throws IOException {
        if (next.size() > slotBytes - HEAD_BYTES) {
            throw new IllegalArgumentException("a record of " + next.size() + " bytes, above the "
                    + (slotBytes - HEAD_BYTES) + " of a slot");
        }
        ByteBuffer slot = ByteBuffer.allocate(HEAD_BYTES + next.size());
        slot.putInt(0).putInt(version).putLong(writes + 1).putInt(next.size());
        next.copyTo(slot);
        slot.putInt(0, checksum(slot, slot.capacity()));
        try {
            for (int i = 0; i < SLOTS; i++) {
                file.write(slot.clear(), (long) i * slotBytes);
                file.force();
            }
        } catch (DiskFullException e) {
            throw e;
        } catch (IOException e) {
            throw new WalFailedException("writing to " + path + " failed: " + e.getMessage(), e);
        }
        writes++;
        content = Optional.of(next);
        damaged = false;
    }

    private void read() throws IOException {
        boolean isBlank = true;
        for (int i = 0; i < SLOTS; i++) {
            ByteBuffer slot = ByteBuffer.allocate(slotBytes);
            file.read(slot, (long) i * slotBytes);
            slot.clear();
            isBlank &= isZero(slot);
            if (!isIntact(slot)) {
                continue;
            }
            if (slot.getInt(VERSION_AT) != version) {
                throw new WalVersionException(path, version, slot.getInt(VERSION_AT));
            }
            if (slot.getLong(WRITES_AT) > writes) {
                writes = slot.getLong(WRITES_AT);
                content = Optional.of(
                        Bytes.copyOf(slot.slice(HEAD_BYTES, slot.getInt(BYTES_AT))));
            }
        }
        damaged = content.isEmpty() && !isBlank;
    }

    private static boolean isIntact(ByteBuffer slot) {
        int bytes = slot.getInt(BYTES_AT);
        return bytes >= 0 && bytes <= slot.capacity() - HEAD_BYTES
                && slot.getInt(0) == checksum(slot, HEAD_BYTES + bytes);
    }

    private static boolean isZero(ByteBuffer slot) {
        for (int i = 0; i < slot.capacity(); i++) {
            if (slot.get(i) != 0) {
                return false;
            }
        }
        return true;
    }

    private static int checksum(ByteBuffer slot, int end) {
        CRC32C crc = new CRC32C();
        crc.update(slot.slice(VERSION_AT, end - VERSION_AT));
        return (int) crc.getValue();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
