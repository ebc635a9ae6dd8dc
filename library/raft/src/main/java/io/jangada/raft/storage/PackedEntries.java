// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.storage;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.Invariant;
import java.util.ArrayList;
import java.util.List;

/**
 * A list of consecutive entries, stored as bytes in a few large arrays. Entries are added at the
 * end and removed at the front. As single objects, thousands of entries would be copied by each
 * young collection, which pauses the process. The arrays are reused, so they become old objects
 * only once. Reading creates new entries.
 *
 * <p>Belongs to the thread of its storage.
 */
final class PackedEntries {
    private final ArrayList<Slab> slabs = new ArrayList<>();
    private final SlabPool pool;
    private long bytes;

    /** An empty list that takes its arrays from {@code pool}. */
    PackedEntries(SlabPool pool) {
        this.pool = pool;
    }

    boolean isEmpty() {
        return slabs.isEmpty();
    }

    /** The last index. The list must not be empty. */
    long last() {
        return slabs.getLast().last();
    }

    /** The size of the entries, including removed ones in the first array. */
    long bytes() {
        return bytes;
    }

    /** Adds {@code entry}, which must follow the last one. */
    void add(Entry entry) {
        Invariant.check(isEmpty() || entry.index() == last() + 1,
                "log entries are not consecutive: index %s follows index %s",
                entry.index(), isEmpty() ? 0 : last());
        int size = entry.data().size();
        if (isEmpty() || !slabs.getLast().fits(size)) {
            Slab next = pool.take(size, bytes);
            next.begin(entry.index());
            slabs.add(next);
        }
        slabs.getLast().add(entry);
        bytes += Slab.ENTRY_BYTES + size;
    }

    long term(long index) {
        Slab slab = slabs.get(position(index));
        return slab.term(index);
    }

    /**
     * Adds the entries in [from, to) to {@code target}, as long as the sum of their
     * {@link Entry#encodedBytes()} is at most {@code bytesMax}. Always adds the first one.
     *
     * @return the remaining bytes; negative if the limit has ended the reading
     */
    long read(long from, long to, long bytesMax, List<Entry> target) {
        long left = bytesMax;
        int at = position(from);
        for (long index = from; index < to; index++) {
            if (index > slabs.get(at).last()) {
                at++;
            }
            Entry entry = slabs.get(at).get(index);
            left -= entry.encodedBytes();
            if (left < 0 && index > from) {
                return left;
            }
            target.add(entry);
        }
        return left;
    }

    /**
     * Removes the entries up to {@code index}. An array is released once all its entries are
     * removed.
     */
    void dropTo(long index) {
        int count = 0;
        while (count < slabs.size() && slabs.get(count).last() <= index) {
            bytes -= slabs.get(count).bytes();
            count++;
        }
        List<Slab> dropped = slabs.subList(0, count);
        dropped.forEach(pool::give);
        dropped.clear();
        if (slabs.isEmpty()) {
            slabs.trimToSize();
        }
    }

    /**
     * The last index after which the entries take at least {@code bytesMax}, counted in whole
     * arrays; 0 if they all take less.
     */
    long indexBefore(long bytesMax) {
        long behind = 0;
        for (int i = slabs.size() - 1; i >= 0; i--) {
            if (behind >= bytesMax) {
                return slabs.get(i).last();
            }
            behind += slabs.get(i).bytes();
        }
        return 0;
    }

    /** Removes all entries. */
    void clear() {
        dropTo(Long.MAX_VALUE);
    }

    /** The position of the array that has {@code index}. */
    private int position(long index) {
        int low = 0;
        int high = slabs.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (slabs.get(middle).first() <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
