// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.model;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sequence of bytes, compared by content. Thread-safe: immutable.
 *
 * <p>{@link #wrap} uses the given array without a copy, so its caller must never write to the array
 * again. All other methods copy the bytes or return read-only views.
 */
public final class Bytes {
    /** The empty sequence. */
    public static final Bytes EMPTY = new Bytes(new byte[0], 0, 0, false, null);

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class,
            ByteOrder.BIG_ENDIAN);

    private final byte[] array;
    private final int start;
    /** The number of all bytes, including those of {@link #tail}. */
    private final int size;
    /** Whether a caller has seen {@link #array}. */
    private final boolean isWrapped;
    /** The bytes that follow those in {@link #array}. Only {@link #concat} makes a tail, and a tail has none itself. */
    private final @Nullable Bytes tail;

    private Bytes(byte[] array, int start, int size, boolean isWrapped, @Nullable Bytes tail) {
        this.array = array;
        this.start = start;
        this.size = size;
        this.isWrapped = isWrapped;
        this.tail = tail;
    }

    /** A copy of {@code array}. */
    public static Bytes copyOf(byte[] array) {
        return own(array.clone());
    }

    /** A copy of the remaining bytes of {@code buffer}, whose position does not change. */
    public static Bytes copyOf(ByteBuffer buffer) {
        byte[] copy = new byte[buffer.remaining()];
        buffer.get(buffer.position(), copy);
        return own(copy);
    }

    /** The UTF-8 encoding of {@code text}. */
    public static Bytes utf8(String text) {
        return own(text.getBytes(StandardCharsets.UTF_8));
    }

    private static Bytes own(byte[] array) {
        return array.length == 0 ? EMPTY : new Bytes(array, 0, array.length, false, null);
    }

    /** Uses {@code array} without a copy. The caller must not write to it again. */
    public static Bytes wrap(byte[] array) {
        return array.length == 0 ? EMPTY : new Bytes(array, 0, array.length, true, null);
    }

    /**
     * These bytes, followed by {@code more}. If {@link #copyOf} or {@link #utf8} has made
     * {@code more}, the result may share its array. Otherwise this copies {@code more}, so the result
     * depends neither on an array that was wrapped for {@code more} nor on a larger one.
     *
     * @throws ArithmeticException if there are more than 2^31 - 1 bytes together
     */
    public Bytes concat(Bytes more) {
        int bothSize = Math.addExact(size, more.size);
        if (tail == null && more.ownsWholeArray()) {
            return new Bytes(array, start, bothSize, isWrapped, more);
        }
        byte[] both = new byte[bothSize];
        copyTo(both, 0);
        more.copyTo(both, size);
        return own(both);
    }

    private boolean ownsWholeArray() {
        return !isWrapped && tail == null && size == array.length;
    }

    /** The number of bytes in {@link #array}. */
    private int headSize() {
        return tail == null ? size : size - tail.size;
    }

    /** The same bytes in one array. */
    private Bytes flat() {
        return tail == null ? this : own(toByteArray());
    }

    /** The number of bytes. */
    public int size() {
        return size;
    }

    /** Whether there are no bytes. */
    public boolean isEmpty() {
        return size == 0;
    }

    /**
     * The byte at {@code position}, counted from 0.
     *
     * @throws IndexOutOfBoundsException if {@code position} is not in [0, size)
     */
    public byte at(int position) {
        Objects.checkIndex(position, size);
        return tail == null || position < headSize()
                ? array[start + position]
                : tail.at(position - headSize());
    }

    /**
     * The eight bytes from {@code position} on, as a big-endian number.
     *
     * @throws IndexOutOfBoundsException if there are fewer than eight
     */
    public long longAt(int position) {
        Objects.checkFromIndexSize(position, Long.BYTES, size);
        return position + Long.BYTES <= headSize()
                ? (long) LONGS.get(array, start + position)
                : slice(position, position + Long.BYTES).flat().longAt(0);
    }

    /**
     * The bytes in [from, to). They share their array with this object.
     *
     * @throws IndexOutOfBoundsException if the range is not within [0, size]
     */
    public Bytes slice(int from, int to) {
        Objects.checkFromToIndex(from, to, size);
        if (from == to) {
            return EMPTY;
        }
        int headSize = headSize();
        // With a single place of allocation, the JIT compiler can leave out a short-lived slice.
        Bytes part = this;
        int at = from;
        Bytes rest = null;
        if (tail != null && from >= headSize) {
            part = tail;
            at = from - headSize;
        } else if (tail != null && to > headSize) {
            rest = tail.slice(0, to - headSize);
        }
        return new Bytes(part.array, part.start + at, to - from, part.isWrapped, rest);
    }

    /** A copy of the bytes. */
    public byte[] toByteArray() {
        if (tail == null) {
            return Arrays.copyOfRange(array, start, start + size);
        }
        byte[] copy = new byte[size];
        copyTo(copy, 0);
        return copy;
    }

    /** Copies all bytes into {@code target} from {@code at} on. */
    public void copyTo(byte[] target, int at) {
        System.arraycopy(array, start, target, at, headSize());
        if (tail != null) {
            tail.copyTo(target, at + headSize());
        }
    }

    /** Puts all bytes into {@code target} and advances its position. */
    public void copyTo(ByteBuffer target) {
        target.put(array, start, headSize());
        if (tail != null) {
            tail.copyTo(target);
        }
    }

    /** A read-only view; its position is 0 and its limit {@link #size}. */
    public ByteBuffer asByteBuffer() {
        Bytes flat = flat();
        return ByteBuffer.wrap(flat.array, flat.start, size).slice().asReadOnlyBuffer();
    }

    /** Decodes the bytes as UTF-8; malformed input becomes the replacement character. */
    public String toUtf8() {
        Bytes flat = flat();
        return new String(flat.array, flat.start, size, StandardCharsets.UTF_8);
    }

    @Override
    public boolean equals(Object other) {
        if (!(other instanceof Bytes that) || size != that.size) {
            return false;
        }
        Bytes one = flat();
        Bytes two = that.flat();
        return Arrays.equals(one.array, one.start, one.start + size, two.array, two.start,
                two.start + size);
    }

    @Override
    public int hashCode() {
        return hash(1);
    }

    private int hash(int before) {
        int hash = before;
        int end = start + headSize();
        for (int i = start; i < end; i++) {
            hash = 31 * hash + array[i];
        }
        return tail == null ? hash : tail.hash(hash);
    }

    /** Shows only the size, so that no log line exposes secret contents. */
    @Override
    public String toString() {
        return "Bytes[" + size + "]";
    }
}
