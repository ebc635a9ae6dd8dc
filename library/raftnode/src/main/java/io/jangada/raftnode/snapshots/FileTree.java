// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.AppliedState;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.FileDisk;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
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
    private static final int BUFFER_BYTES = 1 << 16;

    /** Reads or writes a piece of a file. */
    private interface Pieces {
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

    /** Lists an application's directory, and checks the limits. {@code sessionsBytes} is 0 without that file. */
    static FileTree scan(Path state, long sessionsBytes) throws IOException {
        List<Manifest.Item> items = new ArrayList<>();
        if (sessionsBytes > 0) {
            items.add(new Manifest.Item(SESSIONS, sessionsBytes, 0));
        }
        try (Stream<Path> paths = Files.walk(state)) {
            for (Iterator<Path> each = paths.iterator(); each.hasNext();) {
                items.add(describe(state, each.next()));
                Manifest.checkCount(items.size());
            }
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
        items.sort(Comparator.comparing(Manifest.Item::name));
        TreeNames.check(items);
        return new FileTree(REAL_DISK, state, items, false);
    }

    private static Manifest.Item describe(Path state, Path path) throws IOException {
        var found = Files.readAttributes(path, BasicFileAttributes.class,
                LinkOption.NOFOLLOW_LINKS);
        String name = STATE + state.relativize(path).toString()
                .replace(state.getFileSystem().getSeparator(), "/");
        if (found.isDirectory()) {
            return new Manifest.Item(path.equals(state) ? name : name + "/", 0, 0);
        }
        if (path.equals(state)) {
            throw new InvalidFilesException(state + " is not a directory");
        }
        if (!found.isRegularFile()) {
            throw TreeNames.refusal(name,
                    "it is a symbolic link or a special file; use a hard link or a copy");
        }
        return new Manifest.Item(name, found.size(), 0);
    }

    /** Whether the application's directory is empty. */
    boolean isEmpty() {
        return items.getLast().name().equals(STATE);
    }

    FileTree withChecksums(BooleanSupplier isCancelled) throws IOException {
        if (hasChecksums) {
            return this;
        }
        List<Manifest.Item> summed = new ArrayList<>();
        for (Manifest.Item item : items) {
            summed.add(read(item, (piece, position) -> {
                if (isCancelled.getAsBoolean()) {
                    throw new InterruptedIOException("the group has stopped");
                }
            }));
        }
        return new FileTree(disk, state, summed, true);
    }

    FileTree copyTo(Disk target, Path directory) throws IOException {
        List<Manifest.Item> copied = new ArrayList<>();
        for (Manifest.Item item : items) {
            if (item.isDirectory()) {
                createDirectory(target, directory.resolve(item.name()));
                copied.add(item);
            } else {
                try (DiskFile file = target.create(directory.resolve(item.name()))) {
                    copied.add(read(item, file::write));
                }
            }
        }
        return in(target, directory, copied);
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
                disk.syncDirectory(path(item));
            } else {
                try (DiskFile file = disk.open(path(item))) {
                    file.force();
                }
            }
        }
    }

    /** Writes a manifest and the files. The stream's container has the owner and the position, which differ after an export. */
    void writeTo(OutputStream out) throws IOException {
        out.write(new Manifest(0, 0, AppliedState.NONE, items, true).encode().toByteArray());
        for (Manifest.Item item : items) {
            read(item, (piece, position) -> out.write(piece.array(), piece.arrayOffset(),
                    piece.limit()));
        }
    }

    /** Unpacks and verifies the stream of {@link #writeTo}. */
    static FileTree readFrom(InputStream stream, Disk disk, Path directory) throws IOException {
        DataInputStream in = new DataInputStream(stream);
        FileTree tree = in(disk, directory, readManifest(in).files());
        for (Manifest.Item item : tree.items) {
            if (item.isDirectory()) {
                disk.createDirectories(tree.path(item));
            } else {
                try (DiskFile file = disk.create(tree.path(item))) {
                    item.verify(pump(item, (piece, position) -> in.readFully(piece.array(),
                            piece.arrayOffset(), piece.limit()), file::write));
                }
            }
        }
        if (in.read() >= 0) {
            throw new InvalidFilesException("a snapshot goes on after its last file");
        }
        return tree;
    }

    private static Manifest readManifest(DataInputStream in) throws IOException {
        try {
            byte[] encoded = new byte[Manifest.checkSize(in.readInt())];
            ByteBuffer.wrap(encoded).putInt(encoded.length);
            in.readFully(encoded, Integer.BYTES, encoded.length - Integer.BYTES);
            return Manifest.decode(encoded, true);
        } catch (InvalidFilesException | EOFException e) {
            throw new InvalidFilesException(
                    "the snapshot is not that of a DirectoryStateMachine: " + e);
        }
    }

    /** Gives the content of {@code item} to {@code target}, and returns the item with its checksum. */
    private Manifest.Item read(Manifest.Item item, Pieces target) throws IOException {
        if (item.isDirectory()) {
            return item;
        }
        try (DiskFile file = disk.open(path(item))) {
            CRC32C crc = pump(item, (piece, position) -> {
                if (file.read(piece, position) < piece.limit()) {
                    throw item.truncated();
                }
            }, target);
            if (hasChecksums) {
                item.verify(crc);
            }
            return new Manifest.Item(item.name(), item.bytes(), (int) crc.getValue());
        }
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

    private Path path(Manifest.Item item) {
        return item.name().equals(SESSIONS)
                ? state.resolveSibling(SESSIONS)
                : state.resolve(item.name().substring(STATE.length()));
    }
}
