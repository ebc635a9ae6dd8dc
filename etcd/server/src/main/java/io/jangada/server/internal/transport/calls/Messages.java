// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledHeapByteBuf;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Encodes and decodes single messages of a stream. Each has a prefix: one byte that says whether it is compressed, and its length. Pure
 * functions.
 */
final class Messages {
    static final int PREFIX_BYTES = 1 + Integer.BYTES;
    /** On the way to a stream, protobuf would put such a message into a new array anyway. */
    private static final int SMALL_BYTES_MAX = CodedOutputStream.DEFAULT_BUFFER_SIZE;

    private Messages() {}

    /** The message with its prefix. The caller releases the buffer. */
    static <T> ByteBuf encode(MethodDescriptor.Marshaller<T> marshaller, T message, boolean isGzip,
            ByteBufAllocator allocator) {
        if (!isGzip && message instanceof MessageLite known
                && known.getSerializedSize() <= SMALL_BYTES_MAX) {
            return encodeSmall(known, allocator);
        }
        try (InputStream encoded = marshaller.stream(message)) {
            ByteBuf buffer = allocator.buffer(PREFIX_BYTES + encoded.available())
                    .writeBoolean(isGzip).writeInt(0);
            try (OutputStream out = isGzip
                    ? new GZIPOutputStream(new ByteBufOutputStream(buffer))
                    : new ByteBufOutputStream(buffer)) {
                long _ = encoded instanceof Drainable whole
                        ? whole.drainTo(out)
                        : encoded.transferTo(out);
            }
            return buffer.setInt(1, buffer.readableBytes() - PREFIX_BYTES);
        } catch (IOException impossible) {
            throw new UncheckedIOException(
                    "internal error: failed to encode a message into a memory buffer; please report this bug",
                    impossible);
        }
    }

    private static ByteBuf encodeSmall(MessageLite message, ByteBufAllocator allocator) {
        int bytes = PREFIX_BYTES + message.getSerializedSize();
        ByteBuf buffer = new UnpooledHeapByteBuf(allocator, bytes, bytes);
        try {
            message.writeTo(CodedOutputStream.newInstance(buffer.array(), PREFIX_BYTES,
                    bytes - PREFIX_BYTES));
        } catch (IOException impossible) {
            throw new UncheckedIOException(
                    "internal error: failed to encode a message into a memory buffer; please report this bug",
                    impossible);
        }
        return buffer.setInt(1, bytes - PREFIX_BYTES).writerIndex(bytes);
    }

    /** Decodes a message without its prefix. */
    static <T> T decode(MethodDescriptor.Marshaller<T> marshaller, ByteBuf message)
            throws StatusException {
        try {
            return marshaller.parse(new Whole(message));
        } catch (StatusRuntimeException malformed) {
            throw malformed.getStatus().asException();
        }
    }

    /** Decompresses a message without its prefix into the heap, up to {@code bytesMax}. */
    static ByteBuf gunzip(ByteBuf message, int bytesMax) throws StatusException {
        try (InputStream in = new GZIPInputStream(new ByteBufInputStream(message))) {
            byte[] plain = in.readNBytes(bytesMax);
            if (in.read() >= 0) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription(
                                "grpc: received message after decompression larger than max "
                                        + bytesMax)
                        .asException();
            }
            return Unpooled.wrappedBuffer(plain);
        } catch (IOException _) {
            throw Status.INTERNAL.withDescription("the compressed message is not valid gzip data")
                    .asException();
        }
    }

    /** With a known length, the marshaller parses from one array. */
    private static final class Whole extends ByteBufInputStream implements KnownLength {
        Whole(ByteBuf message) {
            super(message);
        }
    }
}
