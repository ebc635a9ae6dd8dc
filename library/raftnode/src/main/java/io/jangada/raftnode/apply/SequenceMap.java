// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.apply;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jctools.maps.NonBlockingHashMapLong;
import org.jspecify.annotations.Nullable;

/**
 * A map whose keys are consecutive numbers, each used once. Most entries leave soon, and in order.
 * Each number has a place in a ring; if that place is taken, the value goes into a map. (In a
 * concurrent map alone, a removed key keeps its place until the map copies its table.)
 *
 * <p>Thread-safe, without locks.
 *
 * @param <V> the values
 */
public final class SequenceMap<V extends SequenceMap.Numbered> {
    static final int PLACES = 1 << 11;

    /** A value that has a sequence number. */
    interface Numbered {
        long sequence();
    }

    private final AtomicReferenceArray<V> ring = new AtomicReferenceArray<>(PLACES);
    private final NonBlockingHashMapLong<V> overflow = new NonBlockingHashMapLong<>();

    private static int place(long sequence) {
        return (int) (sequence & (PLACES - 1));
    }

    /** Adds {@code added}. Its number must never have been used before. */
    void add(V added) {
        if (!ring.compareAndSet(place(added.sequence()), null, added)) {
            overflow.put(added.sequence(), added);
        }
    }

    /** Returns the value with this number, or null. */
    @Nullable
    V get(long sequence) {
        V there = ring.get(place(sequence));
        return there != null && there.sequence() == sequence ? there : overflow.get(sequence);
    }

    /**
     * Removes and returns the value with this number, or returns null. If several threads call
     * this, only one gets the value.
     */
    @Nullable
    V remove(long sequence) {
        int place = place(sequence);
        V there = ring.get(place);
        if (there != null && there.sequence() == sequence) {
            return ring.compareAndSet(place, there, null) ? there : null;
        }
        return overflow.remove(sequence);
    }

    /** The numbers of all values, in order. */
    long[] sequences() {
        LongStream inRing = IntStream.range(0, PLACES).mapToObj(ring::get)
                .filter(one -> one != null).mapToLong(Numbered::sequence);
        return LongStream.concat(inRing, Arrays.stream(overflow.keySetLong())).sorted().toArray();
    }
}
