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
     * that says so. Implement this method or {@link #apply(Bytes, ApplyContext)}.
     */
    default R apply(Bytes command) {
        throw EntryContext.missing(this, "apply");
    }

    /** Like {@link #apply(Bytes)}, which it calls by default. Only a state inside a {@link SessionStateMachine} gets this call. */
    default R apply(Bytes command, ApplyContext context) {
        return apply(command);
    }

    /** Applies the timer {@code key}, under the rules of a command. A state that {@linkplain ApplyContext#schedule sets timers} must implement it. */
    default void onTimer(String key, ApplyContext context) {
        throw EntryContext.unhandledTimer(this);
    }

    /** Returns the whole state as bytes. */
    Bytes save();

    /** Replaces the state with {@code saved}, which {@link #save} returned on some member. */
    void load(Bytes saved);

    /** Whether equal states always give equal bytes in {@link #save}, which is the default: see {@link StateMachine#isComparable}. */
    default boolean isComparable() {
        return true;
    }
}
