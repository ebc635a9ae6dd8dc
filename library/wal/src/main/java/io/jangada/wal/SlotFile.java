// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.Bytes;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.DiskFullException;
import io.jangada.wal.internal.Framing;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A small record in its own file, which is always replaced as a whole. The file has two slots with the same content. They are written and
 * forced one after the other, so an incomplete write, a damaged sector or a flipped bit leaves one slot intact. The size never changes, so
 * the file can be written on a full disk. For one thread. A slot has:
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

    private final Path path;
    private final DiskFile file;
    private final int version;
    private final int slotBytes;
    private @Nullable Slot newest;
    /** Whether the second slot may lack the newest content while the first has it. A write never begins with the only such slot. */
    private boolean isSecondBehind;
    private boolean wasBlank = true;

    /** The content of a slot, and the number of the write that stored it. */
    private record Slot(long writes, Bytes content) {}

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
            SlotFile made = new SlotFile(path, file, version, slotBytes);
            if (isThere) {
                made.load();
            }
            file.preallocate(2L * slotBytes);
            file.force();
            Path directory = path.getParent();
            if (directory != null) {
                disk.syncDirectory(directory);
            }
            opened = true;
            return made;
        } finally {
            if (!opened) {
                file.close();
            }
        }
    }

    /**
     * Reads the {@link #content} of a file that need not exist, and changes nothing. The arguments and exceptions are those of
     * {@link #open}.
     */
    public static Optional<Bytes> read(Disk disk, Path path, int version, int slotBytes)
            throws IOException {
        if (!disk.exists(path)) {
            return Optional.empty();
        }
        try (DiskFile file = disk.open(path)) {
            SlotFile stored = new SlotFile(path, file, version, slotBytes);
            stored.load();
            return stored.content();
        }
    }

    private void load() throws IOException {
        Slot first = readSlot(0);
        Slot second = readSlot(slotBytes);
        boolean takesSecond = first == null || (second != null && second.writes > first.writes);
        newest = takesSecond ? second : first;
        isSecondBehind = !Objects.equals(newest, second);
    }

    /** Null unless the slot is intact. */
    private @Nullable Slot readSlot(long position) throws IOException {
        ByteBuffer slot = ByteBuffer.allocate(slotBytes);
        file.read(slot, position);
        wasBlank &= slot.clear().equals(ByteBuffer.allocate(slotBytes));
        int bytes = slot.getInt(BYTES_AT);
        if (bytes < 0 || bytes > slotBytes - HEAD_BYTES
                || slot.getInt(0) != checksum(slot, bytes)) {
            return null;
        }
        if (slot.getInt(VERSION_AT) != version) {
            throw new WalVersionException(path, version, slot.getInt(VERSION_AT));
        }
        return new Slot(slot.getLong(WRITES_AT), Bytes.copyOf(slot.slice(HEAD_BYTES, bytes)));
    }

    /** Where the file is. */
    public Path path() {
        return path;
    }

    /** The content that was written last; empty if there is none, or no slot is intact. */
    public Optional<Bytes> content() {
        return Optional.ofNullable(newest).map(Slot::content);
    }

    /** Whether the file has content, but no slot is intact. */
    public boolean isDamaged() {
        return newest == null && !wasBlank;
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
            throw new IllegalArgumentException("cannot write a record of " + next.size()
                    + " bytes to " + path + ": the limit is " + (slotBytes - HEAD_BYTES)
                    + " bytes");
        }
        Slot slot = new Slot(newest == null ? 1 : newest.writes() + 1, next);
        try {
            writeSlot(slot, isSecondBehind ? slotBytes : 0);
            isSecondBehind = !isSecondBehind;
            writeSlot(slot, isSecondBehind ? slotBytes : 0);
            isSecondBehind = false;
        } catch (DiskFullException e) {
            throw e;
        } catch (IOException e) {
            throw new WalFailedException("writing to " + path + " failed: " + e.getMessage(), e);
        }
        newest = slot;
    }

    private void writeSlot(Slot next, long position) throws IOException {
        ByteBuffer slot = ByteBuffer.allocate(HEAD_BYTES + next.content.size());
        slot.putInt(0).putInt(version).putLong(next.writes).putInt(next.content.size());
        next.content.copyTo(slot);
        file.write(slot.putInt(0, checksum(slot, next.content.size())).clear(), position);
        file.force();
    }

    private static int checksum(ByteBuffer slot, int contentBytes) {
        return Framing.checksum(slot.slice(VERSION_AT, HEAD_BYTES - VERSION_AT + contentBytes));
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
