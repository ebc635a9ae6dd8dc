// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BytesTest {
    private static final int LARGE_BYTES = 1 << 20;
    /** The second character has two bytes, so a border can split it. */
    private static final byte[] ALL = "aäbcdefghijklmnopq".getBytes(StandardCharsets.UTF_8);

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 9, 18, 19})
    void everySliceOfTwoPartsActsLikeOneArray(int border) {
        Bytes both = part(0, border).concat(part(border, ALL.length));

        for (int from = 0; from <= ALL.length; from++) {
            for (int to = from; to <= ALL.length; to++) {
                assertActsLike(both.slice(from, to), Arrays.copyOfRange(ALL, from, to));
            }
        }
    }

    @Test
    void threePartsActLikeOneArrayInEitherOrder() {
        assertActsLike(part(0, 3).concat(part(3, 9)).concat(part(9, ALL.length)), ALL);
        assertActsLike(part(0, 3).concat(part(3, 9).concat(part(9, ALL.length))), ALL);
    }

    @Test
    void concatSharesBytesThatNobodyCanChange() {
        assertThat(allocatedByConcat(Bytes.copyOf(new byte[LARGE_BYTES]))).isLessThan(LARGE_BYTES);
    }

    @Test
    void concatDoesNotDependOnAWrappedArray() {
        byte[] array = {1, 2, 3};
        Bytes whole = Bytes.utf8("a").concat(Bytes.wrap(array));
        Bytes sliced = Bytes.utf8("a").concat(Bytes.wrap(array).slice(0, 3));

        array[1] = 9;

        assertThat(whole.toByteArray()).containsExactly('a', 1, 2, 3);
        assertThat(sliced).isEqualTo(whole);
    }

    @Test
    void concatDoesNotKeepALargerArray() {
        Bytes half = Bytes.copyOf(new byte[2 * LARGE_BYTES]).slice(0, LARGE_BYTES);

        assertThat(allocatedByConcat(half)).isGreaterThan(LARGE_BYTES);
    }

    private static long allocatedByConcat(Bytes more) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        Bytes both = Bytes.utf8("a").concat(more);
        long bytes = threads.getCurrentThreadAllocatedBytes() - before;
        assertThat(both.slice(1, both.size())).isEqualTo(more);
        return bytes;
    }

    private static Bytes part(int from, int to) {
        return Bytes.copyOf(Arrays.copyOfRange(ALL, from, to));
    }

    private static void assertActsLike(Bytes bytes, byte[] expected) {
        int size = expected.length;
        assertThat(bytes.size()).isEqualTo(size);
        assertThat(bytes.toByteArray()).isEqualTo(expected);
        assertThat(bytes.asByteBuffer()).isEqualTo(ByteBuffer.wrap(expected));
        assertThat(bytes.toUtf8()).isEqualTo(new String(expected, StandardCharsets.UTF_8));
        assertThat(bytes.hashCode()).isEqualTo(Arrays.hashCode(expected));
        assertThat(bytes).isEqualTo(Bytes.wrap(expected));
        assertThat(Bytes.wrap(expected)).isEqualTo(bytes);
        assertReadsLike(bytes, expected);

        ByteBuffer buffer = ByteBuffer.allocate(size);
        bytes.copyTo(buffer);
        assertThat(buffer.flip()).isEqualTo(ByteBuffer.wrap(expected));
        byte[] target = new byte[1 + size];
        bytes.copyTo(target, 1);
        assertThat(Arrays.copyOfRange(target, 1, 1 + size)).isEqualTo(expected);
    }

    private static void assertReadsLike(Bytes bytes, byte[] expected) {
        int size = expected.length;
        for (int i = 0; i < size; i++) {
            assertThat(bytes.at(i)).isEqualTo(expected[i]);
            byte[] other = expected.clone();
            other[i]++;
            assertThat(bytes).isNotEqualTo(Bytes.wrap(other));
        }
        for (int i = 0; i + Long.BYTES <= size; i++) {
            assertThat(bytes.longAt(i)).isEqualTo(ByteBuffer.wrap(expected).getLong(i));
        }
        assertThatThrownBy(() -> bytes.at(size)).isInstanceOf(IndexOutOfBoundsException.class);
        assertThatThrownBy(() -> bytes.longAt(size - Long.BYTES + 1))
                .isInstanceOf(IndexOutOfBoundsException.class);
    }
}
