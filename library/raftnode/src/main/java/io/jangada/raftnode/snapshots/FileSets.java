// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.storage.SetAside;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.DiskFullException;
import io.jangada.wal.disk.FileDisk;
import io.jangada.wal.internal.SmallFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The directory for those snapshots of a group that are sets of files: {@code <group>.files}, beside the store's files. Each set has a
 * directory there, whose name is used only once. A received set that is complete also has a {@link Manifest} beside its directory.
 *
 * <p>A set serves only a transfer, since the state machine has its own storage. So a start deletes all sets, after it has finished a
 * restore that a crash interrupted. {@link Saves} keeps lasting sets in a second such directory.
 *
 * <p>Thread-safe: immutable but for a counter. All methods may block, except {@link #deleteLater}.
 */
public final class FileSets {
    private static final Logger LOGGER = System.getLogger(Snapshots.class.getName());
    private static final String MANIFEST_SUFFIX = HostFile.MANIFEST.suffix();
    private static final String DRAFT_SUFFIX = HostFile.MANIFEST_DRAFT.suffix();
    private static final int BUFFER_BYTES = 1 << 16;

    final Disk disk;
    final long clusterId;
    final long group;
    final Path root;
    /** Takes over the received sets, which are then trees; null if the state machine does that itself. */
    final @Nullable Saves saves;
    final Executor fileWork;
    /** Begins at random, because threads of the group's last run may still use their directories. */
    private final AtomicLong numbers;

    FileSets(Disk disk, Path root, long clusterId, long group, Executor fileWork, long firstNumber,
            @Nullable Saves saves) {
        this.disk = disk;
        this.clusterId = clusterId;
        this.group = group;
        this.fileWork = fileWork;
        this.root = root;
        this.saves = saves;
        numbers = new AtomicLong(firstNumber);
    }

    /** Deletes all sets of a group that does not run. No crash brings a complete one back. */
    void deleteAll() throws IOException {
        List<String> manifests = disk.list(root);
        for (String name : manifests) {
            disk.delete(root.resolve(name));
        }
        // An interrupted call may have deleted the manifests without a sync.
        if (!manifests.isEmpty() || !disk.listDirectories(root).isEmpty()) {
            disk.syncDirectory(root);
        }
        deleteOrLog(disk, root);
    }

    boolean isEmpty() throws IOException {
        return disk.list(root).isEmpty() && disk.listDirectories(root).isEmpty();
    }

    /** Deletes the manifests that do not count yet. */
    void deleteDrafts() throws IOException {
        for (String name : disk.list(root)) {
            if (name.endsWith(DRAFT_SUFFIX)) {
                disk.delete(root.resolve(name));
            }
        }
    }

    /** The directories of all sets, also of those that have only a manifest. */
    Stream<Path> all() throws IOException {
        return Stream.concat(complete(), disk.listDirectories(root).stream().map(root::resolve))
                .distinct();
    }

    /** The directories of the complete sets, in the order of their numbers. */
    Stream<Path> complete() throws IOException {
        return disk.list(root).stream()
                .filter(name -> name.matches("[0-9a-f]{16}\\" + MANIFEST_SUFFIX))
                .map(name -> root.resolve(name.replace(MANIFEST_SUFFIX, "")));
    }

    /** Gives all further sets higher numbers than {@code directory} has. The distance stays random. */
    void continueAfter(Path directory) {
        long number = numberOf(directory);
        numbers.updateAndGet(own -> own >= number ? own : own + number);
    }

    static long numberOf(Path directory) {
        return HexFormat.fromHexDigitsToLong(String.valueOf(directory.getFileName()));
    }

    /** Whether there is a file below {@code directory}. */
    boolean hasFiles(Path directory) throws IOException {
        for (String name : disk.listDirectories(directory)) {
            if (hasFiles(directory.resolve(name))) {
                return true;
            }
        }
        return !disk.list(directory).isEmpty();
    }

    /** Moves what there is of a set. The manifest goes last, because a start would delete a directory without one. */
    void move(Path directory, SetAside.Folder folder) throws IOException {
        if (disk.listDirectories(root).contains(String.valueOf(directory.getFileName()))) {
            folder.move(directory);
        }
        if (disk.exists(manifestOf(directory))) {
            folder.move(manifestOf(directory));
        }
    }

    static void deleteOrLog(Disk disk, Path directory) {
        try {
            deleteTree(disk, directory);
        } catch (IOException e) { // A thread of the group's last run may still write there.
            LOGGER.log(Level.WARNING,
                    "failed to delete the files of old snapshots, which still use disk space: {0}",
                    e.toString());
        }
    }

    private static void deleteTree(Disk disk, Path directory) throws IOException {
        if (disk instanceof FileDisk && Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
                && !Files.isWritable(directory)) {
            var _ = directory.toFile().setWritable(true); // An application may have made it read-only.
        }
        for (String name : disk.listDirectories(directory)) {
            deleteTree(disk, directory.resolve(name));
        }
        for (String name : disk.list(directory)) {
            disk.delete(directory.resolve(name));
        }
        if (disk instanceof FileDisk && Files.isDirectory(directory)) {
            // An application may have left symbolic links to directories, which neither list has.
            try (Stream<Path> rest = Files.list(directory)) {
                for (Path link : rest.toList()) {
                    disk.delete(link);
                }
            }
        }
        disk.delete(directory);
    }

    /** The intact set that was received for {@code id}. */
    Optional<ReceivedFiles> find(EntryId id) throws IOException {
        for (String name : disk.list(root)) {
            Path directory = root.resolve(name.replace(MANIFEST_SUFFIX, ""));
            try {
                Manifest manifest = readManifest(directory, saves != null);
                if (isOwn(manifest) && manifest.at().last().equals(id)) {
                    for (Manifest.Item file : manifest.files()) {
                        if (!file.isDirectory()) {
                            file.verify(checksum(directory.resolve(file.name()), _ -> {}));
                        }
                    }
                    return Optional.of(new ReceivedFiles(this, directory, manifest));
                }
            } catch (InvalidFilesException | NoSuchFileException e) {
                LOGGER.log(Level.WARNING,
                        "ignoring a corrupt or incomplete snapshot directory={0} reason={1}",
                        directory,
                        e.toString());
            }
        }
        return Optional.empty();
    }

    boolean isOwn(Manifest manifest) {
        return manifest.clusterId() == clusterId && manifest.group() == group;
    }

    /** Returns an unused path, whose parent exists. */
    Path newPath() throws IOException {
        disk.createDirectories(root);
        Path path;
        do {
            path = root.resolve(HexFormat.of().toHexDigits(numbers.incrementAndGet()));
        } while (disk.exists(path) || !disk.list(path).isEmpty());
        return path;
    }

    /** Tries whether the disk has hard links. A restore needs them, and by then the member can no longer ask for a stream. */
    boolean canLink() throws IOException {
        Path directory = newPath();
        try {
            disk.createDirectories(directory);
            disk.create(directory.resolve("file")).close();
            disk.link(directory.resolve("file"), directory.resolve("link"));
            return true;
        } catch (IOException | UnsupportedOperationException e) {
            LOGGER.log(Level.WARNING,
                    "cannot create hard links in the snapshot directory, so this member receives"
                            + " the snapshot as a stream instead of files: {0}",
                    e.toString());
            return false;
        } finally {
            delete(directory);
        }
    }

    /** A set that only serves another member must leave room for this member's log. */
    void checkRoomForLog() throws IOException {
        long freeBytes = disk.freeBytes(root);
        if (freeBytes < SnapshotStore.LOG_RESERVE_BYTES) {
            throw new DiskFullException("not enough free disk space for a snapshot: " + freeBytes
                    + " bytes are free, but " + SnapshotStore.LOG_RESERVE_BYTES
                    + " must stay free for the WAL."
                    + " Free or add disk space");
        }
    }

    /** Reads a whole file, and reports the size of each piece to {@code read}. */
    CRC32C checksum(Path path, LongConsumer read) throws IOException {
        CRC32C crc = new CRC32C();
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try (DiskFile file = disk.open(path)) {
            for (long at = 0; file.read(buffer.clear(), at) > 0; at += buffer.limit()) {
                crc.update(buffer.flip());
                read.accept(buffer.limit());
            }
        }
        return crc;
    }

    /** Marks a set as complete, durably. The content of its files must be durable. */
    ReceivedFiles commit(Path directory, Manifest manifest) throws IOException {
        for (Manifest.Item item : manifest.files()) {
            if (item.isDirectory()) {
                disk.syncDirectory(directory.resolve(item.name()));
            }
        }
        disk.syncDirectory(directory);
        new SmallFile(disk, manifestOf(directory)).create(manifest.encode());
        return new ReceivedFiles(this, directory, manifest);
    }

    Manifest readManifest(Path directory, boolean isTree) throws IOException {
        try (DiskFile file = disk.open(manifestOf(directory))) {
            byte[] encoded = new byte[Manifest.checkSize(file.bytes())];
            file.read(ByteBuffer.wrap(encoded), 0);
            return Manifest.decode(encoded, isTree);
        }
    }

    static Path draftOf(Path directory) {
        return directory.resolveSibling(directory.getFileName() + DRAFT_SUFFIX);
    }

    static Path manifestOf(Path directory) {
        return directory.resolveSibling(directory.getFileName() + MANIFEST_SUFFIX);
    }

    /** Deletes a set. A failure is only logged, since the next start tries again. */
    void delete(Path directory) {
        try {
            disk.delete(manifestOf(directory));
            disk.delete(draftOf(directory));
            deleteTree(disk, directory);
        } catch (IOException e) {
            LOGGER.log(Level.WARNING,
                    "failed to delete the files of a snapshot, will retry at the next start: {0}",
                    e.toString());
        }
    }

    void deleteLater(Path directory) {
        fileWork.execute(() -> delete(directory));
    }
}
