// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A Bloom filter of keys. All bits of a key are in one word, so a call touches one line of the processor's cache. Thread-safe: bits are
 * only ever set, atomically.
 */
final class KeyFilter {
    private static final int BITS_OF_A_KEY = 4;
    /** So many bits of the hash choose one bit of a word. */
    private static final int CHOICE_BITS = 6;
    /** An odd number with evenly mixed bits: 2^64 divided by the golden ratio. */
    private static final long SPREAD = 0x9e3779b97f4a7c15L;

    private final AtomicLongArray words;

    /** An empty filter of about {@code bytes}. */
    KeyFilter(long bytes) {
        words = new AtomicLongArray(
                (int) Math.min(Math.max(1, bytes / Long.BYTES), Integer.MAX_VALUE));
    }

    void add(ByteString key) {
        long hash = hash(key);
        if (!has(hash)) {
            words.accumulateAndGet(word(hash), bits(hash), (word, bits) -> word | bits);
        }
    }

    /** False only if {@code key} was never added. */
    boolean mayHave(ByteString key) {
        return has(hash(key));
    }

    private boolean has(long hash) {
        return (bits(hash) & ~words.get(word(hash))) == 0;
    }

    private int word(long hash) {
        return (int) Math.multiplyHigh(hash >>> 1, 2L * words.length()); // Scales the unsigned hash to the length.
    }

    private static long bits(long hash) {
        long bits = 0;
        for (int i = 0; i < BITS_OF_A_KEY; i++) {
            bits |= 1L << (hash >>> (i * CHOICE_BITS)); // A shift uses only the low six bits of its distance.
        }
        return bits;
    }

    /* ByteString's own hash multiplies by 31, so keys that end in a binary counter would share few values. */
    private static long hash(ByteString key) {
        ByteBuffer rest = key.asReadOnlyByteBuffer();
        long hash = rest.remaining();
        while (rest.remaining() >= Long.BYTES) {
            hash = mixed(mixed(hash) + rest.getLong());
        }
        while (rest.hasRemaining()) {
            hash = hash * SPREAD + rest.get();
        }
        return mixed(mixed(hash));
    }

    private static long mixed(long hash) {
        long product = hash * SPREAD;
        return product ^ (product >>> Integer.SIZE);
    }
}
