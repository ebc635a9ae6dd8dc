// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import static io.jangada.wal.SnapshotNames.SUFFIX;
import static io.jangada.wal.SnapshotNames.stem;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * A directory of snapshot files with the names {@code <group>-<term>-<index>.snap} in hexadecimal.
 * A file gets its name only when it is complete and durable. {@link #newest(long)} renames a damaged file
 * to {@code .broken}, and reports it. The log locks the directory.
 *
 * <p>Thread-safe: its state is the directory, which it lists only when it opens. Each writer and receiver belongs to one thread.
 */
public final class SnapshotStore implements AutoCloseable {
    /** The disk space that less urgent files leave for the log: two segments. */
    public static final long LOG_RESERVE_BYTES = 128 << 20;

    private static final Logger LOGGER = System.getLogger(SnapshotStore.class.getName());
    private static final String TEMPORARY_SUFFIX = ".tmp";
    private static final String BROKEN_SUFFIX = ".broken";

    private final Disk disk;
    private final Path directory;
    private final WalIdentity identity;
    private final int retainCount;
    private final SnapshotNames names = new SnapshotNames();
    private final AtomicLong temporaries = new AtomicLong();
    /** The number of holds on each file. */
    private final Map<Path, Integer> holds = new ConcurrentHashMap<>();
    /** Written by the closing thread, read by any thread. */
    private volatile boolean closed;

    /**
     * A snapshot file, as its name describes it.
     *
     * @param isBroken whether the store has found it {@linkplain #broken damaged}
     */
    public record Listed(Path path, EntryId id, boolean isBroken) {}

    private SnapshotStore(Disk disk, Path directory, WalIdentity identity, int retainCount) {
        this.disk = disk;
        this.directory = directory;
        this.identity = identity;
        this.retainCount = retainCount;
    }

    /**
     * Opens the store in {@code directory}, creates that if necessary, and deletes incomplete
     * files.
     *
     * @param retainCount the number of files to keep for each group, at least 1: the newest
     *     ones, in addition to those on hold. A new file may thus delete the one that the log's
     *     last mark names. To prevent that, {@link #hold} the marked file. Or pass
     *     {@link Integer#MAX_VALUE}, and call {@link #deleteBefore} after each durable mark
     */
    public static SnapshotStore open(Disk disk, Path directory, WalIdentity identity,
            int retainCount)
            throws IOException {
        if (retainCount < 1) {
            throw new IllegalArgumentException(
                    "retainCount is " + retainCount + ", must be at least 1");
        }
        SnapshotStore store = new SnapshotStore(disk, directory, identity, retainCount);
        disk.createDirectories(directory);
        for (String name : disk.list(directory)) {
            if (name.endsWith(TEMPORARY_SUFFIX)) {
                disk.delete(directory.resolve(name));
            } else if (name.contains(SUFFIX)) {
                disk.protect(directory.resolve(name));
                store.names.add(name);
            }
        }
        disk.syncDirectory(directory);
        return store;
    }

    /**
     * Begins a snapshot of this member's state. Any thread.
     *
     * @param reserveBytes the disk space to leave for the log
     */
    public SnapshotWriter begin(long group, EntryId id, ConfState confState, long reserveBytes)
            throws IOException {
        SnapshotHeader header = new SnapshotHeader(identity, group, id, confState);
        SnapshotTemporary temporary = temporary(header.group(), id);
        boolean begun = false;
        try {
            SnapshotWriter writer = new SnapshotWriter(this, temporary, header, reserveBytes);
            begun = true;
            return writer;
        } finally {
            if (!begun) {
                temporary.abort();
            }
        }
    }

    /** Begins to receive a snapshot that another member has announced. Any thread. */
    public SnapshotReceiver receive(long group, EntryId id) throws IOException {
        return new SnapshotReceiver(this, temporary(group, id), group, id);
    }

    /**
     * The snapshot of {@code group} at {@code id}. To restart, pass the ID of the log's last
     * {@linkplain Wal#mark mark}. Reads and verifies the whole file. Any thread that may block.
     *
     * @throws NoSuchFileException if there is no such snapshot
     * @throws SnapshotDamagedException if the file is damaged; it keeps its name
     * @throws WalIdentityException if the file belongs to another cluster
     * @throws WalVersionException if the file has a format that this program cannot read
     */
    public SnapshotFile at(long group, EntryId id) throws IOException {
        return verified(path(group, id));
    }

    /**
     * The newest valid snapshot of {@code group}; empty if there is none. Damaged files are
     * renamed. Reads whole files, so do not call it on an event loop.
     *
     * <p><b>To restart, use {@link #at} instead.</b> After a crash between a file and its mark, the
     * newest file is ahead of the log, and the core refuses to start from the two.
     *
     * @throws WalIdentityException if a file belongs to another cluster
     * @throws WalVersionException if a file has a format that this program cannot read
     */
    public Optional<SnapshotFile> newest(long group) throws IOException {
        return newest(group, _ -> true);
    }

    /** As {@link #newest(long)}, but reads only the files whose position {@code counts}. */
    public Optional<SnapshotFile> newest(long group, Predicate<EntryId> counts) throws IOException {
        for (String name : names.newestFirst(group)) {
            if (!counts.test(SnapshotNames.id(name))) {
                continue;
            }
            Path path = directory.resolve(name);
            try {
                return Optional.of(verified(path));
            } catch (SnapshotDamagedException damaged) {
                setAside(path, damaged);
            } catch (NoSuchFileException missing) {
                if (disk.exists(path)) {
                    throw missing; // A link without a target, such as a volume that is not mounted.
                }
                names.remove(name);
            }
        }
        return Optional.empty();
    }

    private SnapshotFile verified(Path path) throws IOException {
        try (DiskFile file = disk.open(path)) {
            SnapshotInput.Verified whole = SnapshotInput.verify(file, path);
            SnapshotHeader header = whole.header();
            checkOwner(header, path);
            checkName(header, path);
            return new SnapshotFile(disk, path, header, file.bytes(), whole.contentId());
        }
    }

    /** Whether this member has written {@code file}, and not received it. */
    public boolean isOwn(SnapshotFile file) {
        return file.writer().equals(identity);
    }

    /** The damaged files, which were renamed for later analysis. */
    public List<Path> broken() throws IOException {
        List<Path> broken = new ArrayList<>();
        for (String name : disk.list(directory)) {
            if (name.endsWith(BROKEN_SUFFIX)) {
                broken.add(directory.resolve(name));
            }
        }
        return List.copyOf(broken);
    }

    /** The position of the newest {@linkplain #broken damaged} snapshot of {@code group}, by its name. Does not block. Any thread. */
    public Optional<EntryId> newestBroken(long group) {
        return names.lastRenamed(group, BROKEN_SUFFIX).map(SnapshotNames::id);
    }

    /** Keeps {@code file} until {@link #release}, regardless of newer ones. Any thread. */
    public void hold(SnapshotFile file) {
        hold(file.path());
    }

    private void hold(Path path) {
        holds.merge(path, 1, Integer::sum);
    }

    /**
     * Ends one {@link #hold}. After the last one, the next new file may cause the deletion of
     * {@code file}, unless that is among the newest. Any thread.
     */
    public void release(SnapshotFile file) {
        release(file.path());
    }

    private void release(Path path) {
        holds.computeIfPresent(path, (_, count) -> count == 1 ? null : count - 1);
    }

    /** The directory of the files. The store leaves its subdirectories alone. */
    public Path directory() {
        return directory;
    }

    /** The free disk space for this directory. Any thread. */
    public long freeBytes() throws IOException {
        return disk.freeBytes(directory);
    }

    /**
     * Deletes the snapshots of {@code group} before {@code index} that are not on hold. Any thread
     * that may block.
     */
    public void deleteBefore(long group, long index) throws IOException {
        for (String name : names.newestFirst(group)) {
            if (SnapshotNames.index(name) < index) {
                deleteUnlessHeld(name);
            }
        }
    }

    /**
     * Deletes all files of {@code group} durably, also those that are on hold or damaged. A writer or receiver that has begun can no longer
     * commit. Any thread that may block.
     */
    public void deleteGroup(long group) throws IOException {
        for (String name : names.all(group)) {
            // A temporary file may be getting its name at this moment.
            Path complete = directory.resolve(SnapshotNames.completeName(name));
            disk.delete(directory.resolve(name));
            disk.delete(complete);
            holds.remove(complete);
            names.remove(name);
        }
        disk.syncDirectory(directory);
    }

    /** The complete files of {@code group}, also the damaged ones, by falling term and index. Reads no file. Any thread. */
    public List<Listed> list(long group) {
        return names.all(group).reversed().stream().filter(SnapshotNames::beginsWithSnapshot)
                .filter(name -> name.endsWith(SUFFIX) || name.endsWith(BROKEN_SUFFIX))
                .map(name -> new Listed(directory.resolve(name), SnapshotNames.id(name),
                        name.endsWith(BROKEN_SUFFIX)))
                .toList();
    }

    /** Records that the caller has moved {@code file} out of the directory. Any thread. */
    public void forget(Listed file) {
        holds.remove(file.path());
        names.remove(String.valueOf(file.path().getFileName()));
    }

    /** Whether {@code group} has a snapshot before {@code index}. Does not block. Any thread. */
    public boolean hasBefore(long group, long index) {
        return names.newestFirst(group).stream()
                .anyMatch(name -> SnapshotNames.index(name) < index);
    }

    /** Whether {@code group} has a snapshot after {@code index}. Reads no file. Any thread. */
    public boolean hasAfter(long group, long index) {
        return names.newestFirst(group).stream()
                .anyMatch(name -> SnapshotNames.index(name) > index);
    }

    private void deleteUnlessHeld(String name) throws IOException {
        Path path = directory.resolve(name);
        if (!holds.containsKey(path)) {
            disk.delete(path);
            names.remove(name);
        }
    }

    /** Gives a received file its name, and {@linkplain #hold holds} it. */
    SnapshotFile commitReceived(SnapshotTemporary temporary, SnapshotHeader header, long contentId)
            throws IOException {
        Path path = path(header.group(), header.id());
        hold(path);
        boolean committed = false;
        try {
            SnapshotFile file = commit(temporary, header, contentId);
            committed = true;
            return file;
        } finally {
            if (!committed) {
                release(path);
            }
        }
    }

    /**
     * Accepts no more files. Threads that are writing one soon get an exception, perhaps after this
     * call returns. Idempotent. Any thread.
     */
    @Override
    public void close() {
        closed = true;
    }

    void checkOpen() throws InterruptedIOException {
        if (closed) {
            throw new InterruptedIOException("the snapshot store is closed");
        }
    }

    private Path path(long group, EntryId id) {
        return directory.resolve(stem(group, id) + SUFFIX);
    }

    SnapshotFile commit(SnapshotTemporary temporary, SnapshotHeader header, long contentId)
            throws IOException {
        checkOpen();
        Path path = path(header.group(), header.id());
        SnapshotFile file = new SnapshotFile(disk, path, header, temporary.bytes(), contentId);
        try {
            temporary.commitAs(path);
        } catch (AccessDeniedException refused) {
            if (!disk.exists(path) || !disk.exists(temporary.path())) {
                throw refused;
            }
            file = commitOverOpenFile(temporary.path(), file).orElseThrow(() -> refused);
        } finally { // After a failure, the file may have its name too.
            names.add(stem(header.group(), header.id()) + SUFFIX);
        }
        names.remove(String.valueOf(temporary.path().getFileName()));
        retain(header.group());
        return file;
    }

    /*
     * Windows cannot replace an open file, such as a snapshot that is being sent. That file has the state at the same entry (law 9), so the
     * store keeps it if it is intact. If the store moved an intact file away first, a crash could leave the group without a snapshot.
     */
    private Optional<SnapshotFile> commitOverOpenFile(Path temporary, SnapshotFile written)
            throws IOException {
        SnapshotFile kept = written;
        try {
            kept = verified(written.path());
        } catch (SnapshotDamagedException damaged) {
            setAside(written.path(), damaged);
            disk.rename(temporary, written.path());
        } finally {
            disk.delete(temporary);
        }
        disk.syncDirectory(directory);
        return kept.confState().equals(written.confState()) ? Optional.of(kept) : Optional.empty();
    }

    void checkOwner(SnapshotHeader header, Path path) throws WalIdentityException {
        if (header.writer().clusterId() != identity.clusterId()) {
            throw new WalIdentityException(path, identity, header.writer());
        }
    }

    private static void checkName(SnapshotHeader header, Path path)
            throws SnapshotDamagedException {
        if (!path.endsWith(stem(header.group(), header.id()) + SUFFIX)) {
            throw new SnapshotDamagedException(path, 0,
                    "the file name does not match the header, which has group " + header.group()
                            + " at entry " + header.id());
        }
    }

    private void setAside(Path path, SnapshotDamagedException damaged) throws IOException {
        String name = freeBrokenName(path);
        LOGGER.log(Level.WARNING,
                "a corrupt snapshot is set aside and will not be used; check the disk"
                        + " file={0} reason={1}",
                directory.resolve(name), damaged.getMessage());
        names.add(name); // The file may get that name although a call fails.
        disk.rename(path, directory.resolve(name));
        disk.syncDirectory(directory);
        names.remove(String.valueOf(path.getFileName()));
    }

    /* An operator may put back a copy that is corrupt too. The earlier file may be the better one. */
    private String freeBrokenName(Path path) throws IOException {
        String name = path.getFileName() + BROKEN_SUFFIX;
        for (int number = 2; disk.exists(directory.resolve(name)); number++) {
            name = path.getFileName() + "." + number + BROKEN_SUFFIX;
        }
        return name;
    }

    /* A failed deletion of older files does not matter: the new file is complete. */
    private void retain(long group) {
        try {
            List<String> files = names.newestFirst(group);
            for (int i = retainCount; i < files.size(); i++) {
                deleteUnlessHeld(files.get(i));
            }
        } catch (IOException e) {
            LOGGER.log(Level.WARNING,
                    "cannot delete older snapshot files; retrying after the next snapshot: " + e);
        }
    }

    private SnapshotTemporary temporary(long group, EntryId id) throws IOException {
        String name = stem(group, id) + "." + temporaries.incrementAndGet() + TEMPORARY_SUFFIX;
        var temporary = new SnapshotTemporary(disk, directory.resolve(name),
                () -> names.remove(name));
        names.add(name);
        return temporary;
    }
}
