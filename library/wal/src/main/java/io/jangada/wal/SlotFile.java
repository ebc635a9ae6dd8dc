// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.Bytes;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.DiskFullException;
import io.jangada.wal.internal.TwoCopies;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A small record in its own file, which is always replaced as a whole. The file has two slots
 * with the same content. They are written and forced one after the other, so an incomplete write, a
 * damaged sector or a flipped bit leaves one slot intact. The size never changes, so the file can
 * be written on a full disk. For one thread.
 */
public final class SlotFile implements Closeable {
    private final Path path;
    private final DiskFile file;
    private final Slots slots;
    private final TwoCopies<Slots.Slot> copies;
    private Slots.@Nullable Slot newest;

    private SlotFile(Path path, DiskFile file, int version, int slotBytes) {
        this.path = path;
        this.file = file;
        this.slots = new Slots(path, file, version, slotBytes);
        this.copies = new TwoCopies<>(slots);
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
                made.newest = made.copies.read().orElse(null);
            }
            file.preallocate(made.slots.fileBytes());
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
            return new TwoCopies<>(new Slots(path, file, version, slotBytes)).read()
                    .map(Slots.Slot::content);
        }
    }

    /** Where the file is. */
    public Path path() {
        return path;
    }

    /** The content that was written last; empty if there is none, or no slot is intact. */
    public Optional<Bytes> content() {
        return Optional.ofNullable(newest).map(Slots.Slot::content);
    }

    /** Whether the file has content, but no slot is intact. */
    public boolean isDamaged() {
        return newest == null && !slots.wereBlank();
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
        if (next.size() > slots.contentBytesMax()) {
            throw new IllegalArgumentException("cannot write a record of " + next.size()
                    + " bytes to " + path + ": the limit is " + slots.contentBytesMax() + " bytes");
        }
        Slots.Slot slot = new Slots.Slot(newest == null ? 1 : newest.writes() + 1, next);
        try {
            copies.write(slot);
        } catch (DiskFullException e) {
            throw e;
        } catch (IOException e) {
            throw new WalFailedException("writing to " + path + " failed: " + e.getMessage(), e);
        }
        newest = slot;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
