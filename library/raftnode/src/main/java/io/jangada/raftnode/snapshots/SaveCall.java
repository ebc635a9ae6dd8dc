// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import static java.util.Objects.requireNonNull;

import io.jangada.raftnode.DirectoryState;
import io.jangada.raftnode.loops.Interrupts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** One call of {@link DirectoryState#saveAsync}, and the files that it writes on the real file system. Thread-safe. The methods block. */
final class SaveCall {

    private static final Logger LOGGER = System.getLogger(SaveCall.class.getName());
    private static final String PINS = "pins";

    /** Has the application's directory and the sessions. */
    final Path scratch;
    private final Path directory;
    private final long sessionsBytes;
    private final boolean mayBeBlank;
    private final Set<String> blankNames;
    private final boolean isRedundant;
    private final Future<?> end;
    /** The files at the return, and later at the end. Written by the thread in {@link #await}, read by any thread. */
    private volatile Listing listing;
    /** The shared files at the return; null once the listing is final. Belongs to the thread in {@link #await}. */
    private @Nullable Listing pins;

    /**
     * Makes the call, and notes the sizes of the files before the next command can append to them. Only the state machine's thread.
     *
     * @param blankNames the names of a save without bytes that is known to have this state; empty if there is none
     */
    SaveCall(DirectoryState<?> state, Path scratch, long sessionsBytes, Set<String> blankNames)
            throws IOException {
        this.blankNames = blankNames;
        boolean isStateEmpty = blankNames.equals(Set.of(FileTree.STATE));
        this.scratch = scratch;
        this.sessionsBytes = sessionsBytes;
        directory = Files.createDirectories(scratch.resolve(FileTree.STATE));
        try {
            mayBeBlank = isStateEmpty || state.maySaveNothing();
            end = requireNonNull(state.saveAsync(directory),
                    "DirectoryState.saveAsync must not return null");
        } catch (Exception own) {
            throw failure(own);
        } finally {
            Interrupts.clear();
        }
        boolean isDone = end.isDone();
        try {
            listing = Listing.of(directory);
            pins = isDone ? null : listing.pinShared(scratch, scratch.resolve(PINS));
        } catch (IOException failed) {
            awaitEnd(); // The caller deletes the directory.
            throw failed;
        }
        isRedundant = isStateEmpty && listing.isBlank();
    }

    private static IOException failure(@Nullable Throwable own) {
        return new IOException("the state machine's save() has failed: " + own, own);
    }

    /** Waits for the files, and returns them without their checksums. One thread at a time. */
    FileTree await() throws IOException {
        Optional<Throwable> failed = awaitEnd();
        if (failed.isPresent()) {
            throw failure(failed.get());
        }
        if (pins != null) {
            listing = Listing.of(directory).withSizesOf(pins);
            pins = null;
            FileSets.deleteOrLog(FileTree.REAL_DISK, scratch.resolve(PINS));
        }
        if (listing.names().isEmpty()) { // The state has deleted the directory, as a RocksDB checkpoint requires.
            throw BadSaveException.withoutDirectory();
        }
        List<Manifest.Item> items = listing.items(sessionsBytes);
        if (isRedundant && listing.isBlank()) {
            items.removeIf(item -> item.name().startsWith(FileTree.STATE)
                    && !item.name().equals(FileTree.STATE));
        }
        if (listing.isBlank() && !mayBeBlank && !listing.names().equals(blankNames)) {
            throw BadSaveException.blank();
        }
        return new FileTree(FileTree.REAL_DISK, directory, items, false);
    }

    /** Waits until the application no longer writes, and returns its failure. */
    Optional<Throwable> awaitEnd() throws InterruptedIOException {
        try {
            end.get();
            return Optional.empty();
        } catch (ExecutionException | CancellationException failed) {
            return Optional.of(Objects.requireNonNullElse(failed.getCause(), failed));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(
                    "interrupted while waiting for the DirectoryState to finish saving");
        }
    }

    /** Whether the state is known to be empty, and the call has returned without bytes. Late files must then not reach the stored save. */
    boolean isRedundant() {
        return isRedundant;
    }

    /** Whether the application's directory has no bytes now. */
    boolean isBlank() throws IOException {
        return Listing.of(directory).isBlank();
    }

    Future<?> end() {
        return end;
    }

    Listing listing() {
        return listing;
    }

    /** Throws if somebody has added to the files since {@link #await}. */
    void checkComplete() throws IOException {
        Optional<String> late = Listing.of(directory).additionSince(listing);
        if (late.isPresent()) {
            throw BadSaveException.late(scratch.resolve(late.get()));
        }
    }

    /** Throws if the host could not open a file for its fsync. Call it after {@link #await}. */
    void checkWritable() throws BadSaveException {
        Optional<Path> locked = listing.names().stream().map(scratch::resolve)
                .filter(file -> Files.isRegularFile(file) && !Files.isWritable(file))
                .findFirst();
        if (locked.isPresent()) {
            throw BadSaveException.readOnly(directory.relativize(locked.get()));
        }
    }

    /** Warns if a file has changed without growing since {@link #await}. That is no proof: a state may set the timestamps of its files. */
    void warnIfOverwritten() throws IOException {
        Listing now = Listing.of(directory);
        listing.names().stream().filter(name -> now.isOverwrittenSince(listing, name)).findFirst()
                .ifPresent(name -> LOGGER.log(Level.WARNING,
                        "the timestamp of a saved file changed after save(), before the file's checksum was"
                                + " computed. The saved state may therefore wrongly include later commands. "
                                + SaveHealth.LINK_RULE
                                + " file="
                                + scratch.resolve(name)));
    }

    void delete() {
        FileSets.deleteOrLog(FileTree.REAL_DISK, scratch);
    }
}
