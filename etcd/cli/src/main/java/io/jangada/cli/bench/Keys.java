// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * A range of numbered keys of equal length. Thread-safe: the sequence is an atomic counter, and the
 * caller provides the random numbers.
 */
public final class Keys {
    /** The most keys that twelve digits can number, with one more for their end. */
    public static final long COUNT_MAX = 999_999_999_999L;

    private static final int DIGITS = 12;

    private final byte[] prefix;
    private final long keyCount;
    private final Order order;
    private final AtomicLong sequence = new AtomicLong();

    /** The order in which a run uses the keys. */
    public enum Order {
        SEQUENTIAL, RANDOM
    }

    /** {@code keyCount} keys, from 1 to {@link #COUNT_MAX}. */
    public Keys(String prefix, long keyCount, Order order) {
        if (keyCount < 1 || keyCount > COUNT_MAX) {
            throw new IllegalArgumentException(
                    "key count must be between 1 and 10^12: " + keyCount);
        }
        this.prefix = prefix.getBytes(StandardCharsets.UTF_8);
        this.keyCount = keyCount;
        this.order = order;
    }

    long count() {
        return keyCount;
    }

    ByteString next(RandomGenerator random) {
        return switch (order) {
            case SEQUENTIAL -> key(sequence.getAndIncrement() % keyCount);
            case RANDOM -> key(random.nextLong(keyCount));
        };
    }

    /** The first key after all of them. */
    public ByteString end() {
        return key(keyCount);
    }

    /** The key {@code number}: the prefix and twelve decimal digits. */
    public ByteString key(long number) {
        byte[] key = new byte[prefix.length + DIGITS];
        System.arraycopy(prefix, 0, key, 0, prefix.length);
        long rest = number;
        for (int i = key.length - 1; i >= prefix.length; i--) {
            key[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        return UnsafeByteOperations.unsafeWrap(key);
    }
}
