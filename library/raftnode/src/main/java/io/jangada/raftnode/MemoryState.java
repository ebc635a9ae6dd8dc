// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.sessions.EntryContext;

/**
 * A small state that fits into memory and into one byte array. It is the least that you need to
 * write for a replicated state machine: {@link MemoryStateMachine} does the rest. One thread at a
 * time uses it: the group's apply loop, once the group runs. Queries ({@link
 * RaftNode#read(Consistency, java.util.function.Supplier)}) run there too.
 *
 * @param <R> the result of a command
 */
public interface MemoryState<R> {

    /**
     * Applies {@code command}. The result and the new state must depend only on the state and the
     * command, so that they are the same on all members. For an invalid command, return a result
     * that says so.
     */
    R apply(Bytes command);

    /** Returns the whole state as bytes. */
    Bytes save();

    /** Replaces the state with {@code saved}, which {@link #save} returned on some member. */
    void load(Bytes saved);

    /** Whether equal states always give equal bytes in {@link #save}, which is the default: see {@link StateMachine#isComparable}. */
    default boolean isComparable() {
        return true;
    }

    /**
     * A state that needs the entry's index, the group's time, timers or signals. Its {@link MemoryStateMachine} must be directly inside a
     * {@link SessionStateMachine}, which supplies the context. Otherwise the group refuses to start.
     *
     * @param <R> the result of a command
     */
    interface WithContext<R> extends MemoryState<R> {

        /** Takes the place of {@link MemoryState#apply(Bytes)}, and has the same rules. */
        R apply(Bytes command, ApplyContext context);

        /** Applies the {@linkplain ApplyContext#schedule timer} {@code key}, under the rules of a command. */
        void onTimer(String key, ApplyContext context);

        @Override
        default R apply(Bytes command) {
            throw EntryContext.missing(this);
        }
    }
}
