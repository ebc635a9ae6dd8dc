// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Drainable;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.UnpooledHeapByteBuf;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Encodes and unpacks single messages of a stream. Each has a prefix: one byte that says whether it is compressed, and its length. Any
 * thread.
 */
final class Messages {
    static final int PREFIX_BYTES = 1 + Integer.BYTES;
    /** On the way to a stream, protobuf would put such a message into a new array anyway. */
    private static final int SMALL_BYTES_MAX = CodedOutputStream.DEFAULT_BUFFER_SIZE;
    /** A new array for each request would add to the garbage of large values. */
    private static final ThreadLocal<WeakReference<byte[]>> LAST_ARRAY = new ThreadLocal<>();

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

    /** Copies a message without its prefix into the heap. The result is valid until this thread copies the next one. */
    static ByteString borrow(ByteBuf message) {
        int length = message.readableBytes();
        WeakReference<byte[]> last = LAST_ARRAY.get();
        byte[] array = last == null ? null : last.get();
        if (array == null || array.length < length) {
            array = new byte[length];
            LAST_ARRAY.set(new WeakReference<>(array));
        }
        message.readBytes(array, 0, length);
        return UnsafeByteOperations.unsafeWrap(array, 0, length);
    }

    /** Decompresses a message without its prefix into the heap, up to {@code bytesMax}. */
    static ByteString gunzip(ByteBuf message, int bytesMax) throws StatusException {
        try (InputStream in = new GZIPInputStream(new ByteBufInputStream(message))) {
            byte[] plain = in.readNBytes(bytesMax);
            if (in.read() >= 0) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription(
                                "grpc: received message after decompression larger than max "
                                        + bytesMax)
                        .asException();
            }
            return UnsafeByteOperations.unsafeWrap(plain);
        } catch (IOException _) {
            throw Status.INTERNAL.withDescription("the compressed message is not valid gzip data")
                    .asException();
        }
    }
}
