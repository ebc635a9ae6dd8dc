// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;

/**
 * The application's part of a group: the log's commands change its state. The same commands must
 * give the same state and the same results on every member (Raft thesis 3.5). So it must depend
 * only on the state and the command, not on clocks or random numbers. Every member must keep the
 * whole state: any voter may become the leader, and then its snapshot replaces the state of a member
 * that lags.
 *
 * <p>One thread at a time calls it. The thread that starts the group calls {@link #recover},
 * {@link #initialize} and the first {@link #restore}; the apply loop makes the later calls. A restore may come from a
 * background thread: see {@link RaftHostBuilder#applyThreads}. If other threads read the state, the state machine must synchronize these
 * reads itself. After a crash in {@link #restoreFiles}, the starting thread repeats that call, or persists a snapshot.
 * {@link RaftHost#startFrom} first recovers, restores, applies and takes a snapshot on the starting
 * thread, and then starts the group as usual.
 *
 * <p>A state machine has two ways to keep its state. <i>In memory only:</i> {@link #recover}
 * returns {@link AppliedState#NONE}, and the host restores the newest snapshot file and replays the
 * log. <i>In its own storage:</i> each method below writes its effects and the applied state as one
 * atomic unit. This need not be durable until {@link StateSnapshot#persist} returns. After a crash,
 * the host replays the log from the state that {@link #recover} returns.
 *
 * <p>An exception from {@link #snapshot}, {@link StateSnapshot#writeTo} or {@link StateSnapshot#writeFiles} only {@linkplain
 * RaftObserver#snapshotFailed fails that snapshot}. Any other stops the group on this member. Its data stays intact. If a method
 * leaves the interrupt flag set on one of the host's threads, the host clears the flag.
 *
 * @param <R> the result of a command; only the member that proposed the command hands it to the
 *     caller
 */
public interface StateMachine<R> {

    /**
     * Whether the state machine keeps its state in its own storage. The thread that starts the
     * group calls this before all other methods.
     */
    boolean isPersistent();

    /**
     * The state in the state machine's own storage; {@link AppliedState#NONE} if it has none. Return the last entry's real term. With
     * a wrong term, the group may refuse to start.
     */
    AppliedState recover() throws IOException;

    /**
     * Begins the state of a new group. Called again after a restart if {@link #recover} still
     * returns no state and there is no snapshot.
     *
     * @param first the initial applied state: index 1, term 1, and the initial members
     */
    void initialize(AppliedState first) throws IOException;

    /**
     * Applies {@code batch} in order, as one atomic unit. If the changes or results take much
     * memory, the state machine may apply only the first commands, at least one. It then gets the
     * others again, after the host has handed out the results. For an invalid command, return a
     * result that says so.
     *
     * @return one result for each applied command, in order
     */
    List<R> apply(List<Command> batch);

    /**
     * Receives a change of membership that is now in force.
     *
     * @param change the proposed change, with the proposer's context; it has no steps if the
     *     group left a joint configuration or the change had no effect
     * @param result the new membership
     */
    void applyConfChange(EntryId id, ConfChange change, ConfState result);

    /**
     * Returns the current state. A background thread uses it while this state machine continues.
     * This call must be cheap. While the host writes one persisted snapshot to a file, it may take
     * and persist the next one. A restore may also come while a snapshot is open.
     */
    StateSnapshot snapshot();

    /**
     * Replaces the whole state with {@code in}, which {@link StateSnapshot#writeTo} wrote on some
     * member. A state machine with its own storage stores {@code at} as its position, and makes the new state durable before it returns.
     * After a crash in this method, {@link #recover} must return the old state, the new one, or {@link AppliedState#NONE}. Unless it
     * returns the new one, the host repeats the call.
     *
     * <p>After a loss of data, {@code at} may be before the present position, and the present state may stem from another history.
     */
    void restore(AppliedState at, InputStream in) throws IOException;

    /**
     * Whether the state machine implements {@link StateSnapshot#writeFiles} and {@link #restoreFiles}; by default it does not. It must then
     * have its own storage. Two members that both return true exchange snapshots as files. Exports and other members still use the stream
     * of {@link StateSnapshot#writeTo}. The thread that starts the group calls this.
     */
    default boolean hasFileSnapshots() {
        return false;
    }

    /**
     * Like {@link #restore}, for the files that {@link StateSnapshot#writeFiles} wrote on another member. Their content is verified and
     * durable. Take them over by renaming or linking them, or rename the whole directory. The host deletes whatever remains.
     *
     * <p>The host keeps a second link to each file until this method returns, to repeat the call after a crash. So do not write into a file
     * before the new state is durable.
     *
     * @param directory has exactly those files; it is inside the host's directory of snapshots
     */
    default void restoreFiles(AppliedState at, Path directory) throws IOException {
        throw new UnsupportedOperationException(
                getClass().getName() + " must implement restoreFiles to use file snapshots");
    }

    /**
     * Whether the leader should {@linkplain RaftNode#compareMembers compare the members} after each of its snapshots; by default not. Equal
     * states must then give equal bytes in {@link StateSnapshot#writeTo}, and a second snapshot may be open beside the first. The thread that
     * starts the group calls this.
     */
    default boolean isComparable() {
        return false;
    }
}
