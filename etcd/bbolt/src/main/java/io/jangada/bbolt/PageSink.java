// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;

/** Writes pages sequentially through a buffer. Belongs to its writer. */
final class PageSink {
    static final int PAGE_BYTES = 4096;
    private static final int BUFFER_BYTES = 64 << 10;

    private final SeekableByteChannel file;
    private final ByteBuffer buffer = Format.allocate(BUFFER_BYTES);
    private final ByteBuffer zeros = Format.allocate(PAGE_BYTES);
    private long position;

    /** Writes pages from {@code firstPage} on. */
    PageSink(SeekableByteChannel file, long firstPage) throws IOException {
        this.file = file;
        this.position = firstPage * PAGE_BYTES;
        file.position(position);
    }

    /** The page that follows the last {@link #endPage}. */
    long nextPage() {
        return position / PAGE_BYTES;
    }

    /** The number of pages for {@code bytes}. */
    static int pages(int bytes) {
        return -Math.floorDiv(-bytes, PAGE_BYTES); // Rounds up.
    }

    /** Appends the remaining bytes of {@code bytes}, and leaves its position unchanged. */
    void write(ByteBuffer bytes) throws IOException {
        for (int at = bytes.position(); at < bytes.limit();) {
            room();
            int part = Math.min(bytes.limit() - at, buffer.remaining());
            buffer.put(buffer.position(), bytes, at, part).position(buffer.position() + part);
            at += part;
        }
        position += bytes.remaining();
    }

    /** Fills the rest of the last page with zeros. */
    void endPage() throws IOException {
        write(zeros.limit(Math.floorMod(-position, PAGE_BYTES)));
    }

    private void room() throws IOException {
        if (!buffer.hasRemaining()) {
            flush();
        }
    }

    void flush() throws IOException {
        buffer.flip();
        while (buffer.hasRemaining()) {
            file.write(buffer);
        }
        buffer.clear();
    }
}
