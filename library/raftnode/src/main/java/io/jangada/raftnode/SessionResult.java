// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.DropReason;

/**
 * The result of one attempt of a {@link SessionCall}.
 *
 * @param <R> the state machine's result
 */
public sealed interface SessionResult<R> {

    /**
     * The command was applied exactly once, by this attempt or an earlier one.
     *
     * @param result the state machine's result
     */
    record Applied<R>(R result) implements SessionResult<R> {}

    /**
     * This attempt's command is certainly not in the log. You may repeat the call.
     *
     * @param reason why
     * @param retry whether another attempt on this member may succeed later
     * @param leader the leader's ID; 0 if this member knows no leader
     */
    record Refused<R>(DropReason reason, boolean retry, long leader)
            implements
                SessionResult<R> {}

    /**
     * The command may have been applied, may be applied later, or never. You may repeat the call on
     * any member: the group applies it only once.
     *
     * @param cause why the result is unknown
     * @param leader the leader's ID; 0 if this member knows no leader
     */
    record Unknown<R>(UnknownCause cause, long leader) implements SessionResult<R> {}

    /**
     * The session was closed, was idle for too long, or was dropped to make room for others. It
     * takes no more calls.
     *
     * @param open whether an earlier attempt ended as unknown. Then the command may have been
     *     applied before the session expired; otherwise it was certainly not applied
     */
    record Expired<R>(boolean open) implements SessionResult<R> {}
}
