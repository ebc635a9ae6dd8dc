// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.state.ReceivedSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Writes a snapshot to the disk while it arrives. For one thread at a time, which may block. */
interface Receiver {

    /** The position of the next part. */
    long bytes();

    /** Appends the remaining bytes of {@code part}. */
    void write(ByteBuffer part) throws IOException;

    /**
     * Closes its files, because the transfer has broken.
     *
     * @throws IOException if no later transfer can continue this one
     */
    void suspend() throws IOException;

    /** Continues after {@link #suspend}, at {@link #bytes}. */
    void resume() throws IOException;

    /** Makes the complete snapshot durable. */
    ReceivedSnapshot commit() throws IOException;

    /** Deletes a snapshot that is not committed. */
    void abort() throws IOException;
}
