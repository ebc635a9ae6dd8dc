// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.sessions.EntryContext;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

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
     * Names the log entry of the command that {@link #apply} gets next. It is the same on all members and in each replay. The indexes rise,
     * with gaps. By default, this does nothing.
     */
    default void beforeApply(EntryId entry) {}

    /**
     * Writes the whole state into {@code directory}, which exists and is empty. This may take minutes; this member's commands and queries
     * wait meanwhile. After an exception, the host {@linkplain RaftObserver#snapshotFailed reports} it, keeps the log, and retries.
     *
     * <p>If {@link #hasData} does not return false, the host may call this before any {@link #load}: a repair keeps a copy of the data that
     * it replaces, and waits while this call fails, or writes nothing, whatever {@link #maySaveNothing} returns.
     *
     * <p><b>All files must be complete when you return</b>; otherwise implement {@link #saveAsync}. The host refuses a save that it sees
     * grow afterwards, and one that has {@linkplain #maySaveNothing written nothing}.
     *
     * <p>The directory may get subdirectories and hard links, but no symbolic links. You may later append to a linked file or delete it, but
     * not overwrite or truncate it. The host keeps only names and contents, and must be allowed to open the files for writing.
     */
    void save(Path directory) throws Exception;

    /**
     * Like {@link #save}, but another thread may write the files until the result is done. The host calls only this method, which by default
     * calls {@code save}.
     *
     * <p><b>Capture the state before you return</b>, because commands and queries then go on. Also link each file that they append to: a
     * linked file counts with its size at that moment. The next save, a load, a stop and a close wait for the result, so that must not
     * depend on the group. A result that fails or is cancelled fails the save.
     *
     * <p>If the result is done too early, the member reports {@link GroupProblem#SAVE_FAILED} in these cases:
     * <ul>
     * <li>The save has no data, and no hard link to a live file. The host rejects it, keeps the log, and retries after 10 s.
     * <li>A file appears or grows while the host fsyncs the save. The host rejects it, keeps the log, and does not save again until the
     *     group restarts. Hard-linked files may grow.
     * <li>A file appears or grows after the host has compacted the log. The member notices within 10 s, but stops watching after a minute
     *     without a command or snapshot. It stops saving, does not send this save, and fails its next start before {@link #load}. A member
     *     that has already received the save is missing data, and cannot detect that.
     * </ul>
     *
     * <p><b>The host cannot detect a faulty save</b> in these cases:
     * <ul>
     * <li>The process exits before the member has noticed a late write.
     * <li>Your code appends the missing data to a hard-linked file.
     * <li>The host runs on Windows, where it treats every file as a hard link.
     * <li>Your thread reads the live state instead of the captured one.
     * <li>The save was taken to export or restore a backup, or to recover from quorum loss. The host does not check these saves again after
     *     reading them, so data that is written late is silently lost.
     * </ul>
     */
    default Future<?> saveAsync(Path directory) throws Exception {
        save(directory);
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Whether a save of the present state may have no bytes; by default not. Such a save looks like one that is still being written. So
     * without this consent, the host keeps the log, and reports {@link GroupProblem#SAVE_FAILED}. The host asks before each save. It needs no
     * consent before the first command, or for a save with the same empty files as the loaded one, if no command came in between.
     *
     * <p>Without the consent, an empty group cannot add a member, be exported, or start after a recovery from quorum loss. You cannot restore
     * a backup whose state is empty after its commands are replayed. The leader cannot repair a member that was added after the last save.
     */
    default boolean maySaveNothing() {
        return false;
    }

    /**
     * Replaces the whole state with the one that {@link #save} wrote on some member. <b>An empty directory stands for the state before the
     * first command</b>: drop all data then. A crash may have interrupted any earlier call. An exception stops the group on this member.
     *
     * @param directory a verified copy: you may move, link or change it and its files, but not write to a file that
     *     {@link #neverChanges}. The host deletes what remains when you return
     */
    void load(Path directory) throws Exception;

    /**
     * Whether the state holds anything that {@link #load} would destroy. Return false if the state is empty, or only in memory.
     * <b>A new group and a repair need this method:</b> a host without a log cannot tell a first start from the loss of its directory.
     *
     * <p>The host asks at the start of a group that has no log or no entries yet, before any {@code load}. If the result is true, it leaves
     * your data alone: the member waits for a leader, and an only voter refuses to start. It does the same by default, unless you have just
     * {@linkplain RaftHost#declareNew declared the group new}.
     *
     * <p>An empty database may count as data only if nothing but {@code load} creates it, and {@link #save} writes some bytes for it.
     *
     * @throws UnsupportedOperationException if the state cannot tell, and by default
     */
    default boolean hasData() throws Exception {
        throw new UnsupportedOperationException(
                getClass().getName() + " does not implement hasData");
    }

    /**
     * Whether the state never writes to {@code file} during or after a load; by default it may. {@link #load} then gets a hard link instead
     * of a copy, and may still move, link or delete it. Any thread may call this at any time, so the result must depend only on the path.
     *
     * <p><b>A write to such a file corrupts the last save.</b> Your own file of that name may be the same file, so delete it before you copy
     * over it.
     *
     * @param file relative to the directory of a save
     */
    default boolean neverChanges(Path file) {
        return false;
    }

    /**
     * Whether equal states always save the same names and bytes; by default they do not. Only then do members {@linkplain
     * StateMachine#isComparable compare} their states, for which all of them save at the same time.
     */
    default boolean isComparable() {
        return false;
    }

    /**
     * A state that needs the entry's index, the group's time, timers or signals. Its {@link DirectoryStateMachine} must be directly inside a
     * {@link SessionStateMachine}, which supplies the context. Otherwise the group refuses to start.
     *
     * @param <R> the result of a command
     */
    interface WithContext<R> extends DirectoryState<R> {

        /** Takes the place of {@link DirectoryState#apply(Bytes)}, and has the same rules. */
        R apply(Bytes command, ApplyContext context) throws Exception;

        /** Applies the {@linkplain ApplyContext#schedule timer} {@code key}, under the rules of a command. */
        void onTimer(String key, ApplyContext context) throws Exception;

        @Override
        default R apply(Bytes command) {
            throw EntryContext.missing(this);
        }
    }
}
