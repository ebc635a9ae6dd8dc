// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network;

import io.jangada.raft.model.Bytes;
import java.io.IOException;

/**
 * The receiver of a snapshot from a peer. One thread at a time calls it, and may block. At the end,
 * exactly one of {@link #complete} and {@link #abort} is called; if complete throws, abort follows.
 */
public interface SnapshotSink {

    /**
     * The size of the verified part that an earlier transfer of the same content has left. The
     * parts continue there. Called once, before all other methods.
     */
    long position();

    /**
     * Writes the next part. Parts come in order and without gaps.
     *
     * @param position the position of the part in the content, in bytes from 0
     * @throws IOException if the part cannot be written or is damaged; the transfer then ends
     */
    void write(long position, Bytes part) throws IOException;

    /**
     * Hands the content over, after all parts were written. The network does not pass the
     * {@linkplain SnapshotOffer#header header} to {@link NetworkListener#receive}, so this method must
     * give it to the core. Make the content durable either here, or when you save the core's Ready.
     *
     * @return whether the snapshot was accepted
     * @throws IOException if the content is damaged or cannot be made durable
     */
    boolean complete() throws IOException;

    /** Ends a broken transfer. The receiver may keep the valid part for a later one. */
    void abort();
}
