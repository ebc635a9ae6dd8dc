// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.proposals;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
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
 * <p>A host may have thousands of these maps. So a map takes memory only from its first value until {@link #trim}, and gets its ring only
 * after some use.
 *
 * <p>Thread-safe, without locks.
 *
 * @param <V> the values
 */
public final class SequenceMap<V extends SequenceMap.Numbered> {
    static final int PLACES = 1 << 11;
    /** The map gets its ring when it has been given so many values. */
    static final int ADDS_BEFORE_RING = 64;

    /** A value that has a sequence number. */
    interface Numbered {
        long sequence();
    }

    private static final class Table<V> {
        /** Counts a value before it is added. Negative once {@link #trim} has given up this table. */
        final AtomicInteger count = new AtomicInteger();
        final AtomicInteger addCount = new AtomicInteger();
        final NonBlockingHashMapLong<V> overflow = new NonBlockingHashMapLong<>();
        /** Written once, by a thread that adds; read by any thread. */
        volatile @Nullable AtomicReferenceArray<V> ring;
    }

    private final AtomicReference<@Nullable Table<V>> current = new AtomicReference<>();
    private final int countMax;

    SequenceMap(int countMax) {
        this.countMax = countMax;
    }

    private static int place(long sequence) {
        return (int) (sequence & (PLACES - 1));
    }

    /** Adds {@code added}, unless the map is full. Its number must never have been used before. */
    boolean maybeAdd(V added) {
        while (true) {
            Table<V> table = current.get();
            int before = table == null ? -1 : table.count.getAndIncrement();
            if (table == null || before < 0) {
                current.compareAndSet(table, new Table<>());
            } else if (before >= countMax) {
                table.count.decrementAndGet();
                return false;
            } else {
                put(table, added);
                return true;
            }
        }
    }

    private void put(Table<V> table, V added) {
        AtomicReferenceArray<V> ring = table.ring;
        if (ring == null || !ring.compareAndSet(place(added.sequence()), null, added)) {
            table.overflow.put(added.sequence(), added);
        }
        if (ring == null && table.addCount.incrementAndGet() == ADDS_BEFORE_RING) {
            table.ring = new AtomicReferenceArray<>(PLACES);
        }
    }

    int count() {
        Table<V> table = current.get();
        return table == null ? 0 : Math.max(0, table.count.get());
    }

    /** Returns the value with this number, or null. */
    @Nullable
    V get(long sequence) {
        Table<V> table = current.get();
        if (table == null) {
            return null;
        }
        V there = find(table.ring, sequence);
        return there != null ? there : table.overflow.get(sequence);
    }

    /**
     * Removes and returns the value with this number, or returns null. If several threads call
     * this, only one gets the value.
     */
    @Nullable
    V remove(long sequence) {
        Table<V> table = current.get();
        if (table == null) {
            return null;
        }
        AtomicReferenceArray<V> ring = table.ring;
        V removed = find(ring, sequence);
        if (ring == null || removed == null) {
            removed = table.overflow.remove(sequence);
        } else if (!ring.compareAndSet(place(sequence), removed, null)) {
            return null;
        }
        if (removed != null) {
            table.count.decrementAndGet();
        }
        return removed;
    }

    private @Nullable V find(@Nullable AtomicReferenceArray<V> ring, long sequence) {
        V there = ring == null ? null : ring.get(place(sequence));
        return there != null && there.sequence() == sequence ? there : null;
    }

    /** The numbers of all values, in order. */
    long[] sequences() {
        Table<V> table = current.get();
        if (table == null) {
            return new long[0];
        }
        AtomicReferenceArray<V> ring = table.ring;
        LongStream inRing = ring == null
                ? LongStream.empty()
                : IntStream.range(0, PLACES).mapToObj(ring::get)
                        .filter(one -> one != null).mapToLong(Numbered::sequence);
        return LongStream.concat(inRing, Arrays.stream(table.overflow.keySetLong())).sorted()
                .toArray();
    }

    /** Frees the memory of the map, if it is empty. */
    void trim() {
        Table<V> table = current.get();
        if (table != null && table.count.compareAndSet(0, Integer.MIN_VALUE)) {
            current.compareAndSet(table, null);
        }
    }
}
