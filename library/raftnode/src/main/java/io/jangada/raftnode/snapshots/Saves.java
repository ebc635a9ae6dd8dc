// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.DiskFullException;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The durable state of a {@code DirectoryStateMachine}: sets of files in {@code <group>.saves} (ADR 36). Their numbers rise in the order in
 * which the state machine had their states. A set counts once its manifest has its name, and the highest such set is the <i>last save</i>.
 *
 * <p>Thread-safe: the last save is one atomic value, because a restore may overtake a save that is still being made durable.
 */
public final class Saves {
    /** Fills a new directory. */
    interface Content {
        FileTree writeTo(Disk disk, Path directory) throws IOException;
    }

    interface Loader {
        void load(FileTree copy) throws IOException;
    }

    final FileSets sets;
    final LateWriters lateWriters = new LateWriters();
    private final EntryId mark;
    private final AtomicReference<@Nullable StoredSave> last = new AtomicReference<>();
    /** The other sets that the start has found. */
    private final Queue<Path> leftovers = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /** @param mark the entry after which the log begins */
    Saves(FileSets sets, EntryId mark) {
        this.sets = sets;
        this.mark = mark;
    }

    /** The position of the last save on the disk. Changes nothing. Blocks. */
    Optional<EntryId> storedPosition() throws IOException {
        return Optional.ofNullable(find()).map(kept -> kept.manifest().at().last());
    }

    /** Finds the last save, deletes all other sets, and returns its position; none if the log does not continue from it. Blocks. */
    AppliedState open() throws IOException {
        sets.deleteDrafts();
        StoredSave found = find();
        last.set(found);
        leftovers.clear();
        AppliedState at = found == null ? AppliedState.NONE : found.manifest().at();
        if (found != null) {
            sets.disk.syncDirectory(sets.root); // The process may have ended right after the rename.
            sets.continueAfter(found.set().directory());
        }
        sets.all().filter(set -> found == null || !set.equals(found.set().directory()))
                .forEach(leftovers::add);
        maybeDeleteLeftovers(at);
        return reachesLog(at.index()) ? at : AppliedState.NONE;
    }

    /** Whether the log that the start has found has all entries after a state at {@code index}. */
    boolean reachesLog(long index) {
        return index >= mark.index() || Generations.isEmptyStart(mark);
    }

    /* While the log lacks its state, a set that has lost its manifest may be all that is left. */
    private void maybeDeleteLeftovers(AppliedState durable) {
        if (reachesLog(durable.index())) {
            deleteLeftovers();
        }
    }

    private void deleteLeftovers() {
        for (Path set = leftovers.poll(); set != null; set = leftovers.poll()) {
            sets.delete(set);
        }
    }

    /* Release 0.5.0 gave a member that missed its saves an empty one. That must not hide a save which the operator puts back. */
    private @Nullable StoredSave find() throws IOException {
        StoredSave empty = null;
        for (Path directory : sets.complete().toList().reversed()) {
            StoredSave kept = read(directory);
            if (!Generations.isEmptyStart(kept.manifest().at().last())) {
                return kept;
            }
            empty = empty == null ? kept : empty;
        }
        return empty;
    }

    private StoredSave read(Path directory) throws IOException {
        try {
            Manifest manifest = sets.readManifest(directory, true);
            if (!sets.isOwn(manifest)) {
                throw new InvalidFilesException(
                        "the saved state belongs to a different group: cluster %x, group %d"
                                .formatted(manifest.clusterId(), manifest.group()));
            }
            return StoredSave.of(sets.disk, new SharedSet(sets, directory), manifest,
                    StoredSave.list(sets.disk, directory));
        } catch (InvalidFilesException e) {
            throw unusable(directory, e);
        }
    }

    /**
     * Gives {@code loader} a verified copy of the last save, in a directory of the real file system. Only the state machine's thread. Blocks.
     */
    void loadLast(Path target, Predicate<Path> neverChanges, Loader loader) throws IOException {
        StoredSave kept = requireNonNull(last.get());
        long freeBytes = FileTree.REAL_DISK.freeBytes(target);
        Listing now = kept.list();
        try {
            kept.checkComplete(now);
            loader.load(kept.tree().copyForLoad(target, neverChanges, now));
            kept.verifyChanges(now, kept.list()); // The load may have written through a link.
        } catch (DiskFullException full) {
            long neededBytes = SaveSpace.of(kept.tree(), now, neverChanges).copiedBytes();
            throw neededBytes <= freeBytes
                    ? full
                    : new DiskFullException("group " + sets.group + ": "
                            + SaveSpace.shortage("copy its last saved state to " + target,
                                    neededBytes,
                                    freeBytes)
                            + ", or implement DirectoryState.neverChanges so that immutable files are hard-linked"
                            + " instead of copied");
        } catch (InvalidFilesException | BadSaveException | NoSuchFileException e) {
            throw unusable(kept.set().directory(), e);
        }
    }

    /* An application that overwrites linked files damages the saves of all members. Its own files are then the last copy, so none loads. */
    private IOException unusable(Path directory, IOException why) {
        return new IOException("group " + sets.group + " cannot use its last saved state "
                + directory
                + ": " + explain(why)
                + (why instanceof InvalidFilesException
                        ? ". " + SaveHealth.LINK_RULE
                                + ". If your implementation overwrites such files, do not restart any other member"
                        : "")
                + ". Check that the other members commit writes and have intact saved states. If they do, discard the group on"
                + " this host, and start it with"
                + " GroupStart.JOIN. If they do not, keep all files, and use the working files of your DirectoryState as"
                + " the initial state of a new group. If your application keeps its state in memory, this saved"
                + " state is the only copy on disk, and is missing all commands applied since the save",
                why);
    }

    /** Says what is wrong with a stored save. */
    static String explain(IOException flaw) {
        return (flaw instanceof NoSuchFileException ? "the saved state is missing the file " : "")
                + flaw.getMessage();
    }

    /** The directory of all sets. */
    public Path root() {
        return sets.root;
    }

    boolean isOnRealDisk() {
        return sets.disk instanceof FileDisk;
    }

    /** Only the state machine's thread. Blocks. */
    Path newDirectory() throws IOException {
        Path directory = sets.newPath();
        sets.disk.createDirectories(directory);
        return directory;
    }

    /** Writes a new set, and makes it the last save. Only the state machine's thread. Blocks. */
    void replace(AppliedState at, Content content) throws IOException {
        if (!Generations.isPastStart(mark)) {
            deleteLeftovers(); // The log is whole and its first state is here. An interrupted copy would take this copy's space.
        }
        SharedSet set = new SharedSet(sets, newDirectory());
        try {
            FileTree tree = content.writeTo(sets.disk, set.directory());
            StoredSave next = draft(set, at, tree, StoredSave.list(sets.disk, set.directory()));
            next.force();
            commit(next);
        } finally {
            set.releaseNow();
        }
    }

    /** Writes the manifest of {@code set} under a name that does not count. Blocks. */
    StoredSave draft(SharedSet set, AppliedState at, FileTree tree, Listing files)
            throws IOException {
        Set<String> unshared = files.names().stream().filter(name -> !files.isShared(name))
                .collect(Collectors.toSet());
        var next = StoredSave.of(sets.disk, set,
                new Manifest(sets.clusterId, sets.group, at, tree.items(), true, unshared), files);
        try (DiskFile file = sets.disk.create(FileSets.draftOf(set.directory()))) {
            file.write(next.encoded().asByteBuffer(), 0);
        }
        return next;
    }

    /** Makes a durable draft the last save, and gives up the older save. A failure must stop the group. Blocks. */
    void commit(StoredSave next) throws IOException {
        SharedSet set = next.set();
        /* A host closes without waiting for a long save, and the next one deletes that set. If it starts after this check, it first deletes
         * the draft, and the rename fails. From here on the set stays, also after a failure: the rename may be durable. */
        if (isClosed() || !set.maybeRetain()) {
            throw new NotSavedException(new InterruptedIOException(
                    "the snapshot was cancelled, because the group has stopped"));
        }
        sets.disk.rename(FileSets.draftOf(set.directory()), FileSets.manifestOf(set.directory()));
        sets.disk.syncDirectory(sets.root);
        StoredSave before = last.getAndUpdate(kept -> next.follows(kept) ? next : kept);
        if (before != null) {
            (next.follows(before) ? before : next).set().releaseNow();
        }
        maybeDeleteLeftovers(next.manifest().at());
        lateWriters.dropSuspect();
    }

    /** The last save; null if there is none. A newer one may delete its files at any time. */
    @Nullable
    StoredSave last() {
        return last.get();
    }

    /** The last save, for transfers; null if there is none. The caller releases it. */
    @Nullable
    OutgoingFiles share() {
        StoredSave kept = last.get();
        while (kept != null && !kept.set().maybeRetain()) { // A newer one has just replaced it.
            kept = last.get();
        }
        return kept == null
                ? null
                : new OutgoingFiles(sets, kept.set(), kept.manifest(), kept.encoded(), kept);
    }

    /** The size of the last save. */
    long bytes() {
        StoredSave kept = last.get();
        return kept == null ? 0 : kept.bytes();
    }

    /** Lets no further set count. */
    void close() {
        isClosed.set(true);
        sets.fileWork.execute(lateWriters::dropSuspect);
    }

    boolean isClosed() {
        return isClosed.get();
    }
}
