// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.LogMatching;
import io.jangada.raftnode.storage.SetAside;
import io.jangada.wal.StoredGroup;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.DiskFullException;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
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
 * If the directory also has sets that it has not written, the log and {@link RecentSaves} decide, and the other sets are set aside.
 *
 * <p>Thread-safe: the last save is one atomic value, because a restore may overtake a save that is still being made durable.
 */
public final class Saves {
    private static final Logger LOGGER = System.getLogger(Snapshots.class.getName());

    /** Fills a new directory. */
    interface Content {
        FileTree writeTo(Disk disk, Path directory) throws IOException;
    }

    interface Loader {
        void load(FileTree copy) throws IOException;
    }

    final FileSets sets;
    final LateWriters lateWriters = new LateWriters();
    private final StoredGroup log;
    /** The entry after which the log began at the start. */
    private final EntryId mark;
    private final RecentSaves recent;
    private final SetAside aside;
    private final AtomicReference<@Nullable StoredSave> last = new AtomicReference<>();
    /** The other sets that the start has found. */
    private final Queue<Path> leftovers = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    Saves(FileSets sets, StoredGroup log, SetAside aside) {
        this.sets = sets;
        this.log = log;
        this.aside = aside;
        mark = log.mark().id();
        recent = new RecentSaves(sets);
    }

    /** Whether the disk has a complete save. Blocks. */
    boolean exist() throws IOException {
        return sets.complete().findAny().isPresent();
    }

    /** The position of the last save on the disk. Changes nothing. Blocks. */
    Optional<AppliedState> storedPosition() throws IOException {
        return Optional.ofNullable(find()).map(kept -> kept.manifest().at());
    }

    /** As {@link #storedPosition}; none if a gap separates that save from the log. */
    AppliedState position() throws IOException {
        return storedPosition().filter(at -> reachesLog(at.index())).orElse(AppliedState.NONE);
    }

    /** Whether the log that the start has found has all entries after a state at {@code index}. */
    boolean reachesLog(long index) {
        return index >= mark.index() || Generations.isEmptyStart(mark);
    }

    /** Finds the last save. Blocks. */
    void open() throws IOException {
        openWithoutLast();
        StoredSave found = find();
        last.set(found);
        if (found != null) {
            sets.disk.syncDirectory(sets.root); // The process may have ended right after the rename.
            leftovers.remove(found.set().directory());
        }
    }

    /** Uses none of the sets on the disk. They stay until the next save sets them aside. Blocks. */
    public void openWithoutLast() throws IOException {
        sets.deleteDrafts();
        sets.complete().max(Comparator.naturalOrder()).ifPresent(sets::continueAfter);
        sets.all().forEach(leftovers::add);
    }

    /**
     * Deletes the predecessors of the last save, and sets the other complete sets aside. Blocks.
     *
     * @param hasState whether the log's state is on the disk. Otherwise an incomplete set may be all that is left of it
     */
    void clearLeftovers(boolean hasState) throws IOException {
        if (leftovers.isEmpty()) {
            return;
        }
        List<Path> own = recent.read();
        StoredSave kept = last.get();
        boolean isOwnKept = kept != null && own.contains(kept.set().directory());
        for (Path set : List.copyOf(leftovers)) {
            if (sets.disk.exists(FileSets.manifestOf(set))
                    ? isOwnKept && own.contains(set)
                    : hasState || !sets.hasFiles(set)) {
                leftovers.remove(set);
                sets.delete(set);
            }
        }
        setLeftoversAside();
    }

    private void setLeftoversAside() throws IOException {
        if (leftovers.isEmpty()) {
            return;
        }
        SetAside.Folder folder = aside.newFolder(sets.group, SetAside.Reason.UNMATCHED);
        for (Path set = leftovers.poll(); set != null; set = leftovers.poll()) {
            sets.move(set, folder);
        }
        if (sets.hasFiles(folder.path())) {
            LOGGER.log(Level.WARNING,
                    folder.announce("saved states that the log does not continue"));
        }
    }

    /*
     * The newest save that this directory has written comes first. If the log does not continue it, a save that the operator has put back
     * may fit. An empty save fits too many logs, and release 0.5.0 gave one to a member that missed its saves. So it hides no other.
     */
    private @Nullable StoredSave find() throws IOException {
        List<Path> complete = sets.complete().toList().reversed();
        List<Path> own = complete.size() > 1 ? recent.read() : List.of();
        Optional<Path> newest = complete.stream().filter(own::contains).findFirst();
        StoredSave best = newest.isPresent() ? read(newest.get()) : null;
        if (best != null && isContinued(best)) {
            return best;
        }
        for (Path directory : complete.stream().filter(set -> !own.contains(set)).toList()) {
            StoredSave other = read(directory);
            if (!isEmptyStart(other) && isContinued(other)) {
                return other;
            }
            best = best == null || (isEmptyStart(best) && !isEmptyStart(other)) ? other : best;
        }
        return best;
    }

    private boolean isContinued(StoredSave save) throws IOException {
        EntryId at = save.manifest().at().last();
        return at.index() >= mark.index() && LogMatching.covers(log, at);
    }

    private static boolean isEmptyStart(StoredSave save) {
        return Generations.isEmptyStart(save.manifest().at().last());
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
        StoredSave kept = last.get();
        recent.add(set.directory(), kept == null ? null : kept.set().directory());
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
        recent.force();
        sets.disk.rename(FileSets.draftOf(set.directory()), FileSets.manifestOf(set.directory()));
        sets.disk.syncDirectory(sets.root);
        StoredSave before = last.getAndUpdate(kept -> next.follows(kept) ? next : kept);
        if (before != null) {
            (next.follows(before) ? before : next).set().releaseNow();
        }
        setLeftoversAside();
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

    /** Stops using all sets, and deletes none, because a repair sets them aside. */
    void giveUp() {
        last.set(null);
        leftovers.clear();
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
