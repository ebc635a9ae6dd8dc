// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * The files of one save: the application's directory {@value #STATE}, and the file {@value #SESSIONS} beside it. Only the listed bytes of
 * a file count, because it may be a hard link to a file that grows. Immutable. The methods block.
 *
 * @param state the application's directory
 * @param hasChecksums whether the items have their checksums yet; each read then verifies them
 */
record FileTree(Disk disk, Path state, List<Manifest.Item> items, boolean hasChecksums) {

    static final String STATE = "state/";
    static final String SESSIONS = "sessions";
    static final Disk REAL_DISK = new FileDisk();
    /** The usual unit in which a file system allocates space. */
    private static final long BLOCK_BYTES = 4_096;
    private static final int BUFFER_BYTES = 1 << 16;

    /** Reads or writes a piece of a file. */
    interface Pieces {
        Pieces DROPPED = (_, _) -> {};

        void take(ByteBuffer piece, long position) throws IOException;
    }

    FileTree {
        items = List.copyOf(items);
    }

    static FileTree in(Disk disk, Path directory, List<Manifest.Item> items) {
        return new FileTree(disk, directory.resolve(STATE), items, true);
    }

    static FileTree createEmpty(Disk disk, Path directory) throws IOException {
        disk.createDirectories(directory.resolve(STATE));
        return in(disk, directory, List.of(new Manifest.Item(STATE, 0, 0)));
    }

    /** Whether the application's directory is empty. */
    boolean isEmpty() {
        return items.getLast().name().equals(STATE);
    }

    FileTree withChecksums(BooleanSupplier isCancelled) throws IOException {
        if (hasChecksums) {
            return this;
        }
        Map<String, Manifest.Item> summed = new LinkedHashMap<>();
        Pieces checkRunning = (_, _) -> {
            if (isCancelled.getAsBoolean()) {
                throw new InterruptedIOException(
                        "the snapshot was cancelled, because the group has stopped");
            }
        };
        for (Manifest.Item item : items) {
            Manifest.Item original = summed.get(item.original());
            summed.put(item.name(),
                    original == null ? read(item, checkRunning) : original.linkedAs(item.name()));
        }
        return new FileTree(disk, state, List.copyOf(summed.values()), true);
    }

    /** This tree, as if each name had a file of its own. */
    FileTree withoutLinks() {
        return forLoad(_ -> false);
    }

    /** This tree with only the links between names that pass {@code neverChanges}. So a write through one name changes no other. */
    FileTree forLoad(Predicate<Path> neverChanges) {
        return new FileTree(disk, state, items.stream()
                .map(item -> passes(item.name(), neverChanges)
                        && passes(item.original(), neverChanges)
                                ? item
                                : new Manifest.Item(item.name(), item.bytes(), item.checksum()))
                .toList(), hasChecksums);
    }

    /** Makes the copy that the application may load, on the real file system. */
    FileTree copyForLoad(Path directory, Predicate<Path> neverChanges, Listing now)
            throws IOException {
        return forLoad(neverChanges).copyTo(REAL_DISK, directory, linkable(neverChanges, now));
    }

    /**
     * Copies and verifies a tree that has its checksums. Its hard links stay links, if {@code target} has such.
     *
     * @param linked the files that get a link instead of a copy; {@code target} must then be the same file system
     */
    FileTree copyTo(Disk target, Path directory, Set<String> linked) throws IOException {
        FileTree copy = in(target, directory, items);
        for (Manifest.Item item : items) {
            if (item.isDirectory()) {
                createDirectory(target, copy.path(item.name()));
            } else if (linked.contains(item.name()) && copy.maybeLink(path(item.name()), item)) {
                verify(item);
            } else if (!copy.maybeLinkToOriginal(item)) {
                try (DiskFile file = target.create(copy.path(item.name()))) {
                    read(item, file::write);
                }
            }
        }
        return copy;
    }

    /** Creates {@code item} if it is a link, and the disk allows that. */
    boolean maybeLinkToOriginal(Manifest.Item item) {
        return item.isLink() && maybeLink(path(item.original()), item);
    }

    private boolean maybeLink(Path existing, Manifest.Item item) {
        try {
            disk.link(existing, path(item.name()));
            return true;
        } catch (IOException | UnsupportedOperationException _) {
            return false; // The caller makes a copy, which reports a fault of the disk.
        }
    }

    /** The files that pass {@code neverChanges}, and which have not grown beyond their listed bytes {@code now}. */
    Set<String> linkable(Predicate<Path> neverChanges, Listing now) {
        return items.stream().filter(
                item -> now.bytes(item.name()) == item.bytes() && passes(item.name(), neverChanges))
                .map(Manifest.Item::name).collect(Collectors.toSet());
    }

    /** Whether {@code name} is one of the application's files, and its path passes {@code test}. */
    static boolean passes(String name, Predicate<Path> test) {
        return !name.endsWith("/") && name.startsWith(STATE)
                && test.test(Path.of(name.substring(STATE.length())));
    }

    /** The space that the {@code chosen} files take. */
    long bytes(Predicate<String> chosen) {
        return items.stream().filter(item -> !item.isLink() && chosen.test(item.name()))
                .mapToLong(FileTree::blockBytes).sum();
    }

    /** The size of {@code item} in whole blocks. */
    static long blockBytes(Manifest.Item item) {
        return item.isDirectory()
                ? BLOCK_BYTES
                : Math.ceilDiv(item.bytes(), BLOCK_BYTES) * BLOCK_BYTES;
    }

    /* A disk would call fsync for each directory, which the application's copy does not need. */
    private static void createDirectory(Disk disk, Path directory) throws IOException {
        if (disk.equals(REAL_DISK)) {
            Files.createDirectories(directory);
        } else {
            disk.createDirectories(directory);
        }
    }

    /** Makes the contents durable, and the names in the application's directories. */
    void force() throws IOException {
        for (Manifest.Item item : items) {
            if (item.isDirectory()) {
                disk.syncDirectory(path(item.name()));
            } else {
                try (DiskFile file = disk.open(path(item.name()))) {
                    file.force();
                }
            }
        }
    }

    void verify(Manifest.Item item) throws IOException {
        read(item, Pieces.DROPPED);
    }

    /** Gives the content of {@code item} to {@code target}, and returns the item with its checksum. */
    Manifest.Item read(Manifest.Item item, Pieces target) throws IOException {
        if (item.isDirectory()) {
            return item;
        }
        CRC32C crc = disk instanceof FileDisk ? readOnly(item, target) : readFromDisk(item, target);
        if (hasChecksums) {
            item.verify(crc);
        }
        return new Manifest.Item(item.name(), item.bytes(), (int) crc.getValue(), item.original());
    }

    /* A Disk opens each file for writing too, which a read-only volume refuses. */
    private CRC32C readOnly(Manifest.Item item, Pieces target) throws IOException {
        try (InputStream in = Files.newInputStream(path(item.name()))) {
            return pump(item, in, target);
        }
    }

    private CRC32C readFromDisk(Manifest.Item item, Pieces target) throws IOException {
        try (DiskFile file = disk.open(path(item.name()))) {
            return pump(item, (piece, position) -> {
                if (file.read(piece, position) < piece.limit()) {
                    throw item.truncated();
                }
            }, target);
        }
    }

    /** Gives the next bytes of {@code in} to {@code target}, as many as {@code item} has. */
    static CRC32C pump(Manifest.Item item, InputStream in, Pieces target) throws IOException {
        return pump(item, (piece, _) -> {
            if (in.readNBytes(piece.array(), piece.arrayOffset(), piece.limit()) < piece.limit()) {
                throw item.truncated();
            }
        }, target);
    }

    private static CRC32C pump(Manifest.Item item, Pieces source, Pieces target)
            throws IOException {
        CRC32C crc = new CRC32C();
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, item.bytes()));
        for (long position = 0; position < item.bytes(); position += buffer.limit()) {
            source.take(buffer.clear().limit((int) Math.min(BUFFER_BYTES, item.bytes() - position)),
                    position);
            crc.update(buffer.rewind());
            target.take(buffer.rewind(), position);
        }
        return crc;
    }

    Path path(String name) {
        return name.equals(SESSIONS)
                ? state.resolveSibling(SESSIONS)
                : state.resolve(name.substring(STATE.length()));
    }
}
