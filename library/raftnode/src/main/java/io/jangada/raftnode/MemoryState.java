// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.Bytes;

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
}
