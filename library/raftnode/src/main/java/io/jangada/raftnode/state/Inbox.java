// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

/** The one way into a group for other threads. Thread-safe; never blocks. */
@FunctionalInterface
public interface Inbox {
    /**
     * Queues {@code event} for the node loop. If that loop sleeps, the caller's thread may run it (ADR 12), so the caller must hold no lock.
     *
     * @return false for a peer's message that the core's queue has dropped
     */
    boolean post(GroupEvent event);

    /** Stops the group because of {@code failure}. */
    default void fail(Throwable failure) {
        post(new GroupEvent.Stop(failure));
    }
}
