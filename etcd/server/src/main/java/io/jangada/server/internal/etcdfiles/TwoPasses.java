// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;

/**
 * Produces a bbolt file from its first byte to its last, without storing it. The file's head names its size and its root page, so the
 * writer skips the head and fills it in last. The first pass therefore keeps only the head. The second pass emits the rest. Blocks.
 */
final class TwoPasses {
    /** Writes the same bytes on each call, and returns their number. */
    interface Content {
        long write(SeekableByteChannel file) throws IOException;
    }

    /** Takes the file's parts in order. It may block. */
    interface Parts {
        void next(ByteString part, long remainingBytes) throws IOException;
    }

    private interface Body {
        void next(ByteBuffer part, long end) throws IOException;
    }

    private TwoPasses() {}

    static void stream(Content content, Parts parts) throws IOException {
        Pass sizing = new Pass((_, _) -> {});
        long bytes = content.write(sizing);
        parts.next(sizing.head, bytes - sizing.head.size());
        Pass sending = new Pass((part, end) -> parts.next(ByteString.copyFrom(part), bytes - end));
        if (content.write(sending) != bytes || !sending.head.equals(sizing.head)) {
            throw new IllegalStateException(
                    "internal error: the snapshot that was sent does not match its"
                            + " precomputed size or header; please report this bug");
        }
    }

    /** A file that keeps the write at position 0, and passes the others on. */
    private static final class Pass implements SeekableByteChannel {
        private final Body body;
        private ByteString head = ByteString.EMPTY;
        private long position;

        Pass(Body body) {
            this.body = body;
        }

        @Override
        public int write(ByteBuffer part) throws IOException {
            int bytes = part.remaining();
            if (position == 0) {
                head = ByteString.copyFrom(part);
            } else {
                body.next(part, position + bytes);
            }
            part.position(part.limit());
            position += bytes;
            return bytes;
        }

        @Override
        public long position() {
            return position;
        }

        @Override
        public SeekableByteChannel position(long next) {
            position = next;
            return this;
        }

        @Override
        public int read(ByteBuffer into) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long size() {
            throw new UnsupportedOperationException();
        }

        @Override
        public SeekableByteChannel truncate(long bytes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void close() {}
    }
}
