// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.Bytes;
import java.nio.file.Path;

/**
 * A state that saves itself into a directory, and loads itself from one. {@link DirectoryStateMachine} does the rest: the state needs no
 * applied index and no fsync. It may live in memory or in files of its own. Those files are only a working copy: each start loads the last
 * save, and applies the later commands again.
 *
 * <p>The state gets one call or query at a time, and each sees what the earlier ones have written. Other groups go on during {@link #save}
 * and {@link #load}, so data that these two share with other groups must be thread-safe.
 *
 * @param <R> the result of a command
 */
public interface DirectoryState<R> {

    /**
     * Applies {@code command}. The result and the new state must depend only on the state and the command. For an invalid command, return a
     * result that says so: an exception stops the group on this member.
     */
    R apply(Bytes command) throws Exception;

    /**
     * Writes the whole state into {@code directory}, which exists and is empty. This may take minutes; this member's commands and queries
     * wait meanwhile. After an exception, the host {@linkplain RaftObserver#snapshotFailed reports} it, keeps the log, and retries.
     *
     * <p>The directory may get subdirectories and hard links, but no symbolic links. You may later append to a linked file or delete it, but
     * not overwrite or truncate it. The host keeps only names and contents, and must be allowed to open the files for writing.
     */
    void save(Path directory) throws Exception;

    /**
     * Replaces the whole state with the one that {@link #save} wrote on some member. <b>An empty directory stands for the state before the
     * first command</b>: drop all data then. A crash may have interrupted any earlier call. An exception stops the group on this member.
     *
     * @param directory a verified copy: you may move, link or change it and its files. The host deletes what remains when you return
     */
    void load(Path directory) throws Exception;

    /**
     * Whether equal states always save the same names and bytes; by default they do not. Only then do members {@linkplain
     * StateMachine#isComparable compare} their states, for which all of them save at the same time.
     */
    default boolean isComparable() {
        return false;
    }
}
