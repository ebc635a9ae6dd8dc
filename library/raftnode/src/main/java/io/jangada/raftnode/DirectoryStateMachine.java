// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.sessions.SessionSearch;
import io.jangada.raftnode.snapshots.TreeStream;
import io.jangada.raftnode.snapshots.WorkingState;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * A state machine for a {@link DirectoryState}. The host keeps the last save among its snapshots, together with the position and the
 * sessions. It sends that save to members that lag, and deletes it with the group.
 *
 * <p>A {@link SessionStateMachine} can wrap it. Any other wrapper must have no state of its own, and must forward each call of
 * {@link #isPersistent} on the caller's thread: the host finds this state machine by that call.
 *
 * <p>Threads: see {@link DirectoryState}.
 *
 * @param <R> the result of a command
 */
public final class DirectoryStateMachine<R> implements StagedStateMachine.WithContext<R> {
    private final DirectoryState<R> state;
    private final WorkingState<R> working;
    private AppliedState at = AppliedState.NONE;

    /** A state machine for {@code state}, for one group on one host. A new group needs {@link DirectoryState#hasData}. */
    public DirectoryStateMachine(DirectoryState<R> state) {
        this.state = requireNonNull(state, "state");
        working = new WorkingState<>(state);
    }

    /**
     * Turns existing data into the {@linkplain RaftHost#create(GroupConfig, int, StateWriter) first state} of a group. Create that
     * group with one member, and add the others: they then get exactly this data.
     *
     * @param directory has files as {@link DirectoryState#save} writes them; the host only reads them, and they must not change meanwhile
     */
    public static StateWriter firstState(Path directory) {
        requireNonNull(directory, "directory");
        return out -> TreeStream.writeDirectory(directory, out);
    }

    @Override
    public boolean isPersistent() {
        if (state instanceof DirectoryState.WithContext) {
            SessionSearch.requireContext(state);
        }
        working.reached();
        return true;
    }

    @Override
    public boolean hasFileSnapshots() {
        return true;
    }

    @Override
    public boolean isComparable() {
        return state.isComparable();
    }

    @Override
    public AppliedState recover() throws IOException {
        at = working.recover();
        return at;
    }

    @Override
    public void initialize(AppliedState first) throws IOException {
        working.initialize(first);
        at = first;
    }

    @Override
    public R stage(Command command) throws IOException {
        return working.apply(command, null);
    }

    @Override
    public R stage(Command command, ApplyContext context) throws IOException {
        return working.apply(command, context);
    }

    @Override
    public void onTimer(String key, ApplyContext context) throws IOException {
        working.onTimer(key, context);
    }

    @Override
    public void commit(EntryId last, Map<Bytes, Bytes> putRows, Set<Bytes> deletedRows) {
        working.sessions().change(putRows, deletedRows);
        at = new AppliedState(last, at.confState());
    }

    @Override
    public void readSessionRows(BiConsumer<Bytes, Bytes> rows) {
        working.sessions().read(rows);
    }

    @Override
    public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
        at = new AppliedState(id, result);
    }

    /** Calls {@link DirectoryState#save}. The host knows that this may take long, and sends the files without {@code writeFiles}. */
    @Override
    public StateSnapshot snapshot() {
        try {
            return working.save(at);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed.getMessage(), failed);
        }
    }

    @Override
    public void restore(AppliedState restored, InputStream in) throws IOException {
        working.restore(restored, in);
        at = restored;
    }

    /** Loads the files, which the host has already made the last save. */
    @Override
    public void restoreFiles(AppliedState restored, Path directory) throws IOException {
        working.load();
        at = restored;
    }
}
