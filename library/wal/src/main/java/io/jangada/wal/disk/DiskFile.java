// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * An open file, which is read and written by position. Belongs to one thread at a time; reads may
 * run in parallel.
 */
public interface DiskFile extends Closeable {

    /** The size in bytes. */
    long bytes() throws IOException;

    /**
     * Reads into {@code target} from {@code position} on, until the buffer is full or the file
     * ends.
     *
     * @return the number of bytes; fewer than requested only at the end of the file
     */
    int read(ByteBuffer target, long position) throws IOException;

    /**
     * Writes the remaining bytes of {@code source} from {@code position} on. They are not durable
     * yet.
     *
     * @throws DiskFullException if there is no room; a part may have been written
     */
    void write(ByteBuffer source, long position) throws IOException;

    /**
     * Extends the file to {@code bytes} with zeros in allocated blocks, so that later writes change
     * no metadata. Does nothing if the file already has that size. This is not durable yet.
     *
     * @throws DiskFullException if there is no room
     */
    void preallocate(long bytes) throws IOException;

    /**
     * Makes all earlier writes to this file durable. If this fails, it is unknown which writes
     * since the last success are durable, and a later success does not change that.
     */
    void force() throws IOException;

    /**
     * Closes the file. Never fails: important data was already forced, and the system closes the
     * file even if it returns an error (close(2)).
     */
    @Override
    void close() throws IOException;
}
