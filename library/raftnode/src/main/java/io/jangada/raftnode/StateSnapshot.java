// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.io.IOException;
import java.io.OutputStream;

/**
 * An unchanging copy of a state machine's state at one index. One background thread uses it, may
 * block in it, and closes it at the end.
 */
public interface StateSnapshot extends AutoCloseable {

    /** The last applied entry of this state, and the membership there. */
    AppliedState at();

    /**
     * Makes the state up to {@link #at} durable in the state machine's own storage. Only called if
     * the state machine {@linkplain StateMachine#isPersistent has one}; for others, the host writes
     * a file.
     */
    void persist() throws IOException;

    /** Writes the state; {@link StateMachine#restore} reads it. */
    void writeTo(OutputStream out) throws IOException;

    /** Releases the snapshot. */
    @Override
    void close();
}
