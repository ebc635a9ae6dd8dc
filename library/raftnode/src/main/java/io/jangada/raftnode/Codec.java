// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Converts commands, results, queries or answers to bytes and back, with a serialization library of your choice. Several threads may call
 * it at once. Logs keep commands and snapshots keep results, so later versions of your program must still decode them.
 *
 * @param <T> the type of the values
 */
public interface Codec<T> extends ResultCodec<T> {

    /** Encodes {@code value}. A result must give the same bytes on all members. */
    @Override
    Bytes encode(T value);

    /** Decodes the bytes of {@link #encode}. It must throw for any bytes that this version of the program cannot use. */
    @Override
    T decode(Bytes encoded);

    /**
     * One direction of a codec.
     *
     * @param <F> the type of the input
     * @param <T> the type of the output
     */
    @FunctionalInterface
    interface Conversion<F, T> {
        /** Converts {@code from}. The codec turns an {@link IOException} into an {@link UncheckedIOException}. */
        T convert(F from) throws IOException;
    }

    /** A codec of two functions, such as the methods of Jackson's mapper. {@code encoder} must return a new array. Null is no valid value. */
    static <T> Codec<T> of(Conversion<T, byte[]> encoder, Conversion<byte[], T> decoder) {
        requireNonNull(encoder, "encoder");
        requireNonNull(decoder, "decoder");
        return new Codec<>() {
            @Override
            public Bytes encode(T value) {
                return Bytes.wrap(convert(encoder, value));
            }

            @Override
            public T decode(Bytes encoded) {
                return convert(decoder, encoded.toByteArray());
            }
        };
    }

    private static <F, T> T convert(Conversion<F, T> conversion, F from) {
        try {
            return requireNonNull(conversion.convert(from), "the codec has returned null");
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /** The codec for strings in UTF-8. */
    static Codec<String> utf8() {
        return of(text -> text.getBytes(UTF_8), bytes -> new String(bytes, UTF_8));
    }

    /** The codec for values that are bytes already. */
    static Codec<Bytes> bytes() {
        return of(Bytes::toByteArray, Bytes::wrap);
    }
}
