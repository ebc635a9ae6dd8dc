// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.sessions.EntryContext;
import io.jangada.raftnode.sessions.SessionSearch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * A state machine with its own storage that a {@link SessionStateMachine} can wrap. It applies a batch in two steps: it stages each command,
 * and then commits all of them together with the changes of the session table. So after a crash, the storage has both a command's effects
 * and the record of its call, or neither (Raft thesis 6.3).
 *
 * <p>The session table and the timers are a set of rows, whose keys and values the state machine need not understand. Keep them apart from
 * your own keys, and from the rows of other groups. They are part of the state: snapshots must include them, and a restore must replace them.
 *
 * <p>Threads: see {@link StateMachine}.
 *
 * @param <R> the result of a command
 */
public interface StagedStateMachine<R> extends StateMachine<R> {

    /**
     * Applies {@code command} to the pending write, and changes nothing in the storage. It must see the effects of the commands that were
     * staged before it. If the batch fails, no commit follows, and the group stops; {@link #recover} must then drop the pending write.
     */
    R stage(Command command) throws IOException;

    /**
     * Stores the staged effects, the changed rows and the position in one atomic write, which need not be durable yet. There may be no
     * staged command, for example if the batch only opens a session.
     *
     * @param last the new last applied entry; the membership stays
     * @param putRows the rows to add or replace; a key has at most 64 bytes, and a value may be empty
     * @param deletedRows the keys of the rows to delete; none is in {@code putRows}, and some may not exist
     */
    void commit(EntryId last, Map<Bytes, Bytes> putRows, Set<Bytes> deletedRows) throws IOException;

    /**
     * Gives the key and the value of each stored row to {@code rows}, in any order. The receiver keeps the bytes. Called once after a
     * start or a restore, before the first batch.
     */
    void readSessionRows(BiConsumer<Bytes, Bytes> rows) throws IOException;

    /** Always true. */
    @Override
    default boolean isPersistent() {
        return true;
    }

    /** Stages and commits {@code batch}, for a group without sessions. */
    @Override
    default List<R> apply(List<Command> batch) {
        List<R> results = new ArrayList<>(batch.size());
        try {
            for (Command command : batch) {
                results.add(stage(command));
            }
            commit(batch.getLast().id(), Map.of(), Set.of());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return results;
    }

    /**
     * A state machine that needs the entry's index, the group's time, timers or signals. It must be directly inside a
     * {@link SessionStateMachine}, which supplies the context. Otherwise the group refuses to start.
     *
     * @param <R> the result of a command
     */
    interface WithContext<R> extends StagedStateMachine<R> {

        /** Takes the place of {@link StagedStateMachine#stage(Command)}, and has the same rules. */
        R stage(Command command, ApplyContext context) throws IOException;

        /** Applies the {@linkplain ApplyContext#schedule timer} {@code key}, under the rules of a command. */
        void onTimer(String key, ApplyContext context) throws IOException;

        @Override
        default R stage(Command command) throws IOException {
            throw EntryContext.missing(this);
        }

        @Override
        default boolean isPersistent() {
            SessionSearch.requireContext(this);
            return true;
        }
    }
}
