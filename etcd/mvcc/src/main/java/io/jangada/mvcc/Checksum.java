// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import java.util.zip.CRC32C;

/**
 * The CRC-32C of a sequence of parts. For a part that is expensive to read, its length and its own CRC-32C are enough: as polynomials,
 * crc(A B) = crc(A) * x^(bits of B) + crc(B). Belongs to one thread.
 */
final class Checksum {
    /** The generator (RFC 3720, 12.1) without x^32. The highest bit of a polynomial stands for x^0. */
    private static final int GENERATOR = 0x82f63b78;
    private static final int X_TO_THE_8 = Integer.MIN_VALUE >>> Byte.SIZE;
    /** At index i, the factor that appends 2^i bytes. */
    private static final int[] FACTORS = factors();

    /** The parts since the last one that was not read. */
    private final CRC32C recent = new CRC32C();
    private long recentBytes;
    private long totalBytes;
    private int earlier;
    /** CRC32C would allocate an array for each read-only buffer. */
    private final byte[] buffer = new byte[16 << 10];

    void add(ByteString part) {
        for (int at = 0; at < part.size(); at += buffer.length) {
            int bytes = Math.min(buffer.length, part.size() - at);
            part.substring(at, at + bytes).copyTo(buffer, 0);
            recent.update(buffer, 0, bytes);
        }
        recentBytes += part.size();
        totalBytes += part.size();
    }

    /** Adds all parts of {@code later}. */
    void add(Checksum later) {
        addUnread((int) later.value(), later.totalBytes);
    }

    /** Adds a part of {@code bytes} whose CRC-32C is {@code crc}. */
    void addUnread(int crc, long bytes) {
        earlier = shifted((int) value(), bytes) ^ crc;
        recent.reset();
        recentBytes = 0;
        totalBytes += bytes;
    }

    long value() {
        return Integer.toUnsignedLong(shifted(earlier, recentBytes)) ^ recent.getValue();
    }

    private static int shifted(int crc, long bytes) {
        int result = crc;
        for (long left = bytes; left != 0; left &= left - 1) {
            result = product(result, FACTORS[Long.numberOfTrailingZeros(left)]);
        }
        return result;
    }

    /* Horner's scheme modulo the generator, from the highest power of the left polynomial down. */
    private static int product(int left, int right) {
        int sum = 0;
        for (int bit = 0; bit < Integer.SIZE; bit++) {
            int timesX = (sum >>> 1) ^ ((sum & 1) * GENERATOR);
            sum = timesX ^ (((left >>> bit) & 1) * right);
        }
        return sum;
    }

    private static int[] factors() {
        int[] factors = new int[Long.SIZE];
        factors[0] = X_TO_THE_8;
        for (int i = 1; i < factors.length; i++) {
            factors[i] = product(factors[i - 1], factors[i - 1]);
        }
        return factors;
    }
}
