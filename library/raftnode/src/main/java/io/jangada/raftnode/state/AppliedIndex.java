// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

/**
 * The index up to which the state machine has applied the log. Callers can wait for an index.
 * Thread-safe.
 */
public interface AppliedIndex {
    /** A caller that waits for an applied index. */
    interface Waiter {
        /** The state machine has applied all entries up to {@code index}. Apply loop. */
        void ready(long index);

        /** Whether the caller no longer waits. Any thread. */
        boolean isOver();
    }

    /** The index of the last applied entry. */
    long index();

    /** Calls {@code waiter} once {@code index} is applied. */
    void await(long index, Waiter waiter);

    /** Removes the waiters that no longer wait. */
    void forgetOver();
}
