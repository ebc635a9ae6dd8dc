// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.logfiles;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/** Writes lines to a channel. After a failure within a line, the next write begins a new line. For one thread at a time. */
final class LineChannel {
    private final WritableByteChannel channel;
    /** The bytes that the channel has taken of the last line, if that line is incomplete. */
    private long fragmentBytes;
    /** Whether the channel ends with a part of a line whose rest will never come. */
    private boolean isTorn;

    LineChannel(WritableByteChannel channel, boolean isTorn) {
        this.channel = channel;
        this.isTorn = isTorn;
    }

    /** Whether the next write must continue a line. */
    boolean isWithinLine() {
        return fragmentBytes > 0 && !isTorn;
    }

    /** The length of the incomplete line at the end, as far as this object has written it. */
    long fragmentBytes() {
        return fragmentBytes;
    }

    /** The caller has removed the incomplete line. */
    void fragmentRemoved() {
        fragmentBytes = 0;
        isTorn = false;
    }

    /** See {@link LineOutput#write}. */
    void write(ByteBuffer bytes) throws IOException {
        if (isTorn) {
            writeAll(ByteBuffer.wrap(new byte[]{'\n'}));
            isTorn = false;
        }
        writeAll(bytes);
    }

    private void writeAll(ByteBuffer bytes) throws IOException {
        int from = bytes.position();
        try {
            while (bytes.hasRemaining()) {
                if (channel.write(bytes) == 0) {
                    throw new IOException("the output is non-blocking, and full");
                }
            }
        } finally {
            int lineStart = bytes.position();
            while (lineStart > from && bytes.get(lineStart - 1) != '\n') {
                lineStart--;
            }
            fragmentBytes = (lineStart == from ? fragmentBytes : 0) + bytes.position() - lineStart;
            isTorn |= bytes.hasRemaining() && fragmentBytes > 0;
        }
    }
}
