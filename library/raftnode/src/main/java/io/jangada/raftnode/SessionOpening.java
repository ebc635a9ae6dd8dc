// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.DropReason;

/**
 * The result of opening a session.
 *
 * @param <R> the state machine's result
 */
public sealed interface SessionOpening<R> {

    /**
     * The session is open.
     *
     * @param session the new session
     */
    record Opened<R>(Session<R> session) implements SessionOpening<R> {}

    /**
     * The session was not opened.
     *
     * @param reason why
     * @param retry whether another attempt on this member may succeed later
     * @param leader the leader's ID; 0 if this member knows no leader
     */
    record Refused<R>(DropReason reason, boolean retry, long leader)
            implements
                SessionOpening<R> {}

    /**
     * The session may be open, but the client does not know its ID. Such a session expires by
     * itself, so it is safe to open another one.
     *
     * @param cause why the result is unknown
     * @param leader the leader's ID; 0 if this member knows no leader
     */
    record Unknown<R>(UnknownCause cause, long leader) implements SessionOpening<R> {}
}
