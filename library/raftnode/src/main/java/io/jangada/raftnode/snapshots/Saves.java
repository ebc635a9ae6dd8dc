// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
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

    private record Kept(SharedSet set, Manifest manifest, Bytes encoded, long fileBytes) {
        static Kept of(SharedSet set, Manifest manifest) throws IOException {
            return new Kept(set, manifest, manifest.encode(), manifest.fileBytes());
        }

        boolean follows(@Nullable Kept other) {
            return other == null || set.directory().compareTo(other.set.directory()) > 0;
        }
    }

    final FileSets sets;
    private final EntryId mark;
    private final AtomicReference<@Nullable Kept> last = new AtomicReference<>();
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

    /** Finds the last save, deletes all other sets, and returns its position. Blocks. */
    AppliedState open() throws IOException {
        sets.deleteDrafts();
        Kept found = find();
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
        return at;
    }

    /* While the log lacks its state, a set that has lost its manifest may be all that is left. */
    private void maybeDeleteLeftovers(AppliedState durable) {
        if (Generations.isPastStart(durable.last()) || !Generations.isPastStart(mark)) {
            for (Path set = leftovers.poll(); set != null; set = leftovers.poll()) {
                sets.delete(set);
            }
        }
    }

    /* A member that misses its saves begins with an empty one. That must not hide a save which the operator puts back. */
    private @Nullable Kept find() throws IOException {
        Kept empty = null;
        for (Path directory : sets.complete().toList().reversed()) {
            Kept kept = read(directory);
            if (!Generations.isEmptyStart(kept.manifest().at().last())) {
                return kept;
            }
            empty = empty == null ? kept : empty;
        }
        return empty;
    }

    private Kept read(Path directory) throws IOException {
        try {
            Manifest manifest = sets.readManifest(directory, true);
            if (!sets.isOwn(manifest)) {
                throw new InvalidFilesException("it belongs to cluster %x, group %d"
                        .formatted(manifest.clusterId(), manifest.group()));
            }
            return Kept.of(new SharedSet(sets, directory), manifest);
        } catch (InvalidFilesException e) {
            throw unusable(directory, e);
        }
    }

    /** Copies the last save into a directory of the real file system, and verifies it. Only the state machine's thread. Blocks. */
    FileTree copyLastTo(Path target) throws IOException {
        Kept kept = requireNonNull(last.get());
        try {
            return FileTree.in(sets.disk, kept.set().directory(), kept.manifest().files())
                    .copyTo(FileTree.REAL_DISK, target);
        } catch (InvalidFilesException | NoSuchFileException e) {
            throw unusable(kept.set().directory(), e);
        }
    }

    /* An application that overwrites linked files damages the saves of all members. Its own files are then the last copy, so none loads. */
    private IOException unusable(Path directory, IOException why) {
        return new IOException("group " + sets.group + " cannot use its last save " + directory
                + ": "
                + (why instanceof NoSuchFileException ? "it lacks " : "") + why.getMessage()
                + ". If the other members commit writes, discard the group on this host, and start it with GroupStart.JOIN",
                why);
    }

    /** Only the state machine's thread. Blocks. */
    Path newDirectory() throws IOException {
        Path directory = sets.newPath();
        sets.disk.createDirectories(directory);
        return directory;
    }

    /** Writes a new set. Only the state machine's thread. Blocks. */
    Save begin(AppliedState at, Content content) throws IOException {
        Path directory = newDirectory();
        Save save = null;
        try {
            save = new Save(this, directory, at, content.writeTo(sets.disk, directory));
            return save;
        } finally {
            if (save == null) {
                sets.delete(directory);
            }
        }
    }

    /** Like {@link #begin}, and makes the set the last save. */
    void replace(AppliedState at, Content content) throws IOException {
        try (Save save = begin(at, content)) {
            save.persist();
        }
    }

    /**
     * Makes a set and the draft of its manifest durable, and gives up the older save. A failure must stop the group: the next save could
     * link the same files, and their second fsync would prove nothing (law 5). Blocks.
     */
    void commit(SharedSet set, Manifest manifest, FileTree tree) throws IOException {
        Kept next = Kept.of(set, manifest);
        Path draft = FileSets.draftOf(set.directory());
        tree.force();
        sets.disk.syncDirectory(set.directory());
        try (DiskFile file = sets.disk.open(draft)) {
            file.force();
        }
        /* A host closes without waiting for a long save, and the next one deletes that set. If it starts after this check, it first deletes
         * the draft, and the rename fails. From here on the set stays, also after a failure: the rename may be durable. */
        if (isClosed() || !set.maybeRetain()) {
            throw new NotSavedException(new InterruptedIOException("the group has stopped"));
        }
        sets.disk.rename(draft, FileSets.manifestOf(set.directory()));
        sets.disk.syncDirectory(sets.root);
        Kept before = last.getAndUpdate(kept -> next.follows(kept) ? next : kept);
        if (before != null) {
            (next.follows(before) ? before : next).set().releaseNow();
        }
        maybeDeleteLeftovers(manifest.at());
    }

    /** The last save, for transfers; null if there is none. The caller releases it. */
    @Nullable
    OutgoingFiles share() {
        Kept kept = last.get();
        while (kept != null && !kept.set().maybeRetain()) { // A newer one has just replaced it.
            kept = last.get();
        }
        return kept == null
                ? null
                : new OutgoingFiles(sets, kept.set(), kept.manifest(), kept.encoded());
    }

    /** The size of the last save. */
    long bytes() {
        Kept kept = last.get();
        return kept == null ? 0 : kept.fileBytes();
    }

    /** Lets no further set count. */
    void close() {
        isClosed.set(true);
    }

    boolean isClosed() {
        return isClosed.get();
    }
}
