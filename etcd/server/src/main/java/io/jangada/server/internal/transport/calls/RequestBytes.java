// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusException;
import io.jangada.server.internal.scheduler.Lane;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/** The bytes of a stream that its service has not taken yet. Belongs to the connection's loop. */
final class RequestBytes {
    private final int messageBytesMax;
    private final boolean mayBeGzip;
    private ByteBuf bytes = Unpooled.EMPTY_BUFFER;
    /** Whether {@link #bytes} belong to the frame that is being read. Most requests are taken from there, without a copy. */
    private boolean isBorrowed;
    private boolean isEnded;

    RequestBytes(int messageBytesMax, boolean mayBeGzip) {
        this.messageBytesMax = messageBytesMax;
        this.mayBeGzip = mayBeGzip;
    }

    /** Adds the data of a frame. Call {@link #keepRest} before Netty releases them. */
    void add(ByteBuf data, boolean isLast) {
        isEnded = isLast;
        if (!bytes.isReadable()) {
            release();
            bytes = data;
            isBorrowed = true;
            return;
        }
        if (bytes.discardSomeReadBytes().writableBytes() < data.readableBytes()) {
            // The buffer doubles up to the window, and then grows to the end of its message, which has its turn by then.
            long needed = (long) bytes.writerIndex() + data.readableBytes();
            long end = bytes.readerIndex() + Messages.PREFIX_BYTES
                    + Math.min(messageBytesMax, nextLength());
            bytes.capacity((int) (needed > Http2Calls.STREAM_WINDOW_BYTES
                    ? Math.max(needed, end)
                    : Math.min(2 * needed, Http2Calls.STREAM_WINDOW_BYTES)));
        }
        bytes.writeBytes(data);
    }

    /** Copies what is left of the last frame. It would otherwise keep the connection's whole buffer in memory. */
    void keepRest(ByteBufAllocator allocator) {
        if (isBorrowed && bytes.isReadable()) {
            bytes = allocator.ioBuffer(bytes.readableBytes()).writeBytes(bytes);
            isBorrowed = false;
        } else if (!bytes.isReadable()) {
            release();
        }
    }

    /**
     * The size of the next message without compression, as far as the bytes tell; 0 until its prefix has arrived.
     *
     * @throws StatusException if it is too long
     */
    int nextPlainBytes() throws StatusException {
        int length = checkedLength();
        if (!mayBeGzip || length < Integer.BYTES || bytes.getByte(bytes.readerIndex()) == 0) {
            return length;
        }
        if (missingBytes() > 0) {
            return length > Lane.SMALL_BYTES_MAX ? messageBytesMax : length;
        }
        // The last four bytes have the size (RFC 1952, 2.3.1: ISIZE).
        return Math.clamp(
                bytes.getUnsignedIntLE(
                        bytes.readerIndex() + Messages.PREFIX_BYTES + length - Integer.BYTES),
                length, messageBytesMax);
    }

    /** The bytes of the next message that have not arrived. */
    int missingBytes() {
        return Math.clamp(Messages.PREFIX_BYTES + nextLength() - count(), 0, Integer.MAX_VALUE);
    }

    /** The memory of the buffer. */
    int ownBytes() {
        return isBorrowed ? 0 : bytes.capacity();
    }

    /**
     * Takes the next message, without compression; null if it has not arrived in full. Parse it before this thread takes another.
     *
     * @throws StatusException if it is malformed or too long
     */
    @Nullable
    ByteString take() throws StatusException {
        if (count() < Messages.PREFIX_BYTES + checkedLength()) {
            if (isEnded && count() > 0) {
                throw Status.INTERNAL
                        .withDescription(
                                "the client closed the stream in the middle of a gRPC message")
                        .asException();
            }
            return null;
        }
        int flag = bytes.readUnsignedByte();
        if (flag > (mayBeGzip ? 1 : 0)) {
            throw Status.INTERNAL.withDescription(
                    "malformed gRPC request: the compression flag " + flag
                            + " of a message is not valid for the call's grpc-encoding")
                    .asException();
        }
        ByteBuf encoded = bytes.readSlice(bytes.readInt());
        ByteString message = flag == 0
                ? Messages.borrow(encoded)
                : Messages.gunzip(encoded, messageBytesMax);
        if (count() == 0) {
            release();
        }
        return message;
    }

    private int checkedLength() throws StatusException {
        long length = nextLength();
        if (length > messageBytesMax) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription("grpc: received message larger than max (" + length + " vs. "
                            + messageBytesMax + ")")
                    .asException();
        }
        return (int) length;
    }

    /** 0 until the prefix has arrived. */
    private long nextLength() {
        return count() < Messages.PREFIX_BYTES ? 0 : bytes.getUnsignedInt(bytes.readerIndex() + 1);
    }

    int count() {
        return bytes.readableBytes();
    }

    /** Whether the stream has ended, and all its messages are taken. */
    boolean areOver() {
        return isEnded && count() == 0;
    }

    /** Drops all bytes. */
    void release() {
        if (!isBorrowed) {
            bytes.release();
        }
        bytes = Unpooled.EMPTY_BUFFER;
        isBorrowed = false;
    }
}
