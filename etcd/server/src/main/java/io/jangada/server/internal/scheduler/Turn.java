// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

/**
 * The part of a lane that a call has got. A turn for {@linkplain Lane#isMemory memory} ends with its ticket at the latest. Any other turn
 * lasts until its owner ends it, since a read or a proposal goes on after its call is cancelled. Thread-safe.
 */
public interface Turn {
    /** Corrects the amount, without a wait. A turn for responses then covers the call's next response. Does nothing after the end. */
    void resize(long amount);

    /** Says that the request of a turn in {@link Lane#LARGE_REQUESTS} is complete. Until then, the member waits for the client. */
    void arrived();

    /**
     * Says that the write of this turn is in flight. The call's turn for its request ends now, and this turn shrinks to {@code bytes} at the
     * next {@link Ticket#shrinkWrites}.
     */
    void proposed(long bytes);

    /** Gives the amount back. Further calls do nothing. */
    void end();
}
