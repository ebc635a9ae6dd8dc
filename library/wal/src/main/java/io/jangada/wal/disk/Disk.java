// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The file system, as far as the log and the snapshots need it. Thread-safe; a {@link DiskFile}
 * belongs to the caller that opened it.
 *
 * <p>A file's content is durable after {@link DiskFile#force}. Changes of names (create, rename,
 * delete) are durable after {@link #syncDirectory}. Before that, a crash may undo them.
 */
public interface Disk {

    /** Creates the directory and its missing parents, durably. Does nothing if it exists. */
    void createDirectories(Path directory) throws IOException;

    /**
     * Restricts a file or a directory to its owner. Earlier program versions did not do this when
     * they created it.
     */
    default void protect(Path path) {}

    /**
     * The names of the files in {@code directory}, sorted; empty if the directory does not exist.
     */
    List<String> list(Path directory) throws IOException;

    /**
     * The names of the directories in {@code directory}, sorted, without symbolic links; empty if it does not exist. The default finds
     * none. If you implement {@link #link}, implement this method too: the host needs it to clean up after a crash.
     */
    default List<String> listDirectories(Path directory) throws IOException {
        return List.of();
    }

    /**
     * Whether there is a file at {@code path}.
     *
     * @throws IOException if the file system cannot tell
     */
    boolean exists(Path path) throws IOException;

    /**
     * Creates an empty file for reading and writing.
     *
     * @throws java.nio.file.FileAlreadyExistsException if the file exists
     */
    DiskFile create(Path path) throws IOException;

    /**
     * Opens a file for reading and writing.
     *
     * @throws java.nio.file.NoSuchFileException if the file does not exist
     */
    DiskFile open(Path path) throws IOException;

    /**
     * Renames a file or a directory in one atomic step, perhaps into another directory. An existing file with the new name is replaced.
     * The new name of a directory must be unused.
     */
    void rename(Path from, Path to) throws IOException;

    /**
     * Gives the file {@code existing} the second name {@code link}, which may be in another directory. Only snapshots that are sets of
     * files need this method.
     *
     * @throws IOException if the file system has no hard links, and by default
     */
    default void link(Path existing, Path link) throws IOException {
        throw new IOException(getClass().getName()
                + " does not implement link(), so it cannot create hard links");
    }

    /** Deletes a file or an empty directory. Does nothing if it does not exist. */
    void delete(Path path) throws IOException;

    /** Makes the current names in {@code directory} durable. */
    void syncDirectory(Path directory) throws IOException;

    /**
     * Locks {@code directory} for this caller in this process, by a file {@code LOCK}. The lock
     * lasts until it is closed or the process ends.
     *
     * @throws DirectoryLockedException if the directory is already locked
     */
    DirectoryLock lock(Path directory) throws IOException;

    /** The free disk space for {@code directory}; {@link Long#MAX_VALUE} if it is unknown. */
    long freeBytes(Path directory) throws IOException;
}
