// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;

/**
 * Keeps files that never change, and that only their owner may read. A file's name is {@code FOLDER/FILE}. {@code toString} gives DEST for
 * messages. Thread-safe; each call blocks.
 */
public interface Destination extends AutoCloseable {
    /** Writes the bytes of a new file. It does not close the stream. */
    interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /** The beginning of a listing: file sizes by name. All further files sort after these. */
    record Page(Map<String, Long> sizes, boolean isLast) {}

    /** The names of the folders, in any order. A folder may be empty. */
    List<String> folders() throws IOException;

    /** The sizes of the files in {@code folder} whose own names sort after {@code after}, by those names. Empty for a missing folder. */
    Map<String, Long> files(String folder, String after) throws IOException;

    /** As many of the first {@link #files} as one request returns. */
    default Page page(String folder, String after) throws IOException {
        return new Page(files(folder, after), true);
    }

    /**
     * Opens a file. If the transfer breaks, the stream throws a plain {@link IOException}.
     *
     * @throws NoSuchFileException only if the destination answers, and lacks the file
     * @throws UnreadableFileException if the file is archived, or the user may not read it
     */
    InputStream read(String name) throws IOException;

    /** Like {@link #read(String)}, but skips the first bytes. */
    default InputStream read(String name, long offsetBytes) throws IOException {
        InputStream in = read(name);
        try {
            in.skipNBytes(offsetBytes);
            return in;
        } catch (IOException failed) {
            in.close();
            throw failed;
        }
    }

    /**
     * Creates a durable file, which appears whole or not at all. After a failure, the file may exist.
     *
     * @throws FileAlreadyExistsException if the name is taken; that file stays as it is
     * @throws AccessDeniedException if the user may not write here
     * @throws DestinationFullException if the file does not fit
     */
    void create(String name, Content content) throws IOException;

    /** Whether {@link #create} is atomic here. To find out, a store may write the same bytes to the small file {@code existing} again. */
    default boolean refusesToReplace(String existing) throws IOException {
        return true;
    }

    /** Deletes a file if it exists. A folder goes with its last file. */
    void delete(String name) throws IOException;

    /** Deletes these files in any order, with as few requests as possible. After a failure, any of them may remain. */
    default void deleteAll(List<String> names) throws IOException {
        for (String name : names) {
            delete(name);
        }
    }

    /** Deletes the unfinished files that other processes have begun in {@code folder}. If one still writes, its {@link #create} fails. */
    void deleteUnfinished(String folder) throws IOException;

    @Override
    void close();
}
