// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network;

import java.io.IOException;
import java.nio.ByteBuffer;

/** The content of a snapshot to send. One thread at a time reads it, and may block. */
public interface SnapshotSource extends AutoCloseable {

    /** The size of the content, which does not change. */
    long totalBytes();

    /**
     * The ID of the content. Two sources of one group have the same bytes if their snapshot ID,
     * size and content ID are equal. A transfer may then begin with one and continue with the
     * other.
     */
    long contentId();

    /**
     * Fills {@code target} from {@code position} on, as far as there is content.
     *
     * @param position where to begin, in bytes from 0
     * @throws IOException if the content is unreadable or damaged; the transfer then ends
     */
    void read(long position, ByteBuffer target) throws IOException;

    /** Releases the content. Called once. */
    @Override
    void close();
}
