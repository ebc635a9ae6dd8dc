// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

/**
 * The result of a {@link SessionStateMachine}. {@link Session} converts it to a
 * {@link SessionResult}. You only need it if you {@linkplain RaftNode#propose propose}
 * commands without a session.
 *
 * @param <R> the result of the wrapped state machine
 */
public sealed interface SessionAnswer<R> {

    /**
     * The command has a result, from now or from the first time that it was applied.
     *
     * @param result the result of the wrapped state machine
     */
    record Answered<R>(R result) implements SessionAnswer<R> {}

    /**
     * The session is alive.
     *
     * @param session its ID, which is the index of the entry that opened it
     */
    record Alive<R>(long session) implements SessionAnswer<R> {}

    /** The session has expired or never existed. Nothing was applied. */
    record Expired<R>() implements SessionAnswer<R> {}

    /**
     * The client has confirmed that it received this result, so the table no longer has it. Nothing
     * was applied.
     */
    record Forgotten<R>() implements SessionAnswer<R> {}

    /** The command's format is unknown. Nothing was applied. */
    record Malformed<R>() implements SessionAnswer<R> {}
}
