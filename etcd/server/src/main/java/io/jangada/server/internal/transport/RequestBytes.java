// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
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
            // The buffer doubles, but not beyond the end of its message.
            long needed = (long) bytes.writerIndex() + data.readableBytes();
            long end = bytes.readerIndex() + Messages.PREFIX_BYTES + nextLength();
            bytes.capacity(Math.clamp(end < needed ? 2 * needed : Math.min(2 * needed, end), 0,
                    Integer.MAX_VALUE));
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
     * Takes the next message; null if it has not arrived in full.
     *
     * @throws StatusException if it is malformed or too long
     */
    <T> @Nullable T take(MethodDescriptor.Marshaller<T> marshaller) throws StatusException {
        long length = nextLength();
        if (length > messageBytesMax) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription(
                            "gRPC message exceeds maximum size " + messageBytesMax + ": " + length)
                    .asException();
        }
        if (count() < Messages.PREFIX_BYTES + length) {
            if (isEnded && count() > 0) {
                throw Status.INTERNAL.withDescription("the stream ends inside a message")
                        .asException();
            }
            return null;
        }
        int flag = bytes.readUnsignedByte();
        if (flag > (mayBeGzip ? 1 : 0)) {
            throw Status.INTERNAL.withDescription(
                    "the flag " + flag + " of a message does not fit the call's grpc-encoding")
                    .asException();
        }
        ByteBuf encoded = bytes.readSlice(bytes.readInt());
        T message = Messages.decode(marshaller,
                flag == 0 ? encoded : Messages.gunzip(encoded, messageBytesMax));
        if (count() == 0) {
            release();
        }
        return message;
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
