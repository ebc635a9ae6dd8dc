// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.BackendReader;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.Change;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.locks.StampedLock;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the rows in CURRENT that transactions have read or written most recently. It saves a backend read for each get of a busy key,
 * and for each put, which needs the previous value.
 *
 * <p>Invariant: for each cached row, including the fact that there is no row, the cache matches the backend after the last {@link #written}
 * batch. It never sees batches that were not written. After any other change to the backend, the caller must {@link #clear} the cache.
 * Large rows are not cached.
 *
 * <p>Only the apply loop changes the cache, under the write lock. Other threads use {@link #shared} and never wait: if the lock is taken,
 * they read the backend.
 *
 * <p>Rows are stored one after the other in pages, and a new page replaces an old one. This avoids an object per row, which each young
 * garbage collection would have to copy. A new row overwrites its key's cached row if it fits there, so a few busy keys take few pages.
 */
final class LatestCache {
    /** The maximum size of a cached row, including its key and header. */
    static final int ROW_BYTES_MAX = 4 << 10;
    private static final int PAGE_BITS = 16;
    private static final int PAGES_MIN = 4;
    /** The cache has one slot for every so many bytes of its capacity. */
    private static final int BYTES_A_SLOT = 256;
    /**
     * The number of slots in a set. A key may use any slot of its set; if all are taken, it evicts
     * the oldest row.
     */
    private static final int SET_SLOTS = 4;
    /**
     * The size of the header before each row: the lengths of the key, the row and the space
     * reserved for them.
     */
    private static final int HEADER_BYTES = 3 * Integer.BYTES;
    private static final int ROOM_AT = 2 * Integer.BYTES;
    private static final int NO_ROW = -1;

    private final StampedLock lock = new StampedLock();
    private final int pageBytes;
    /** The pages; null if not used yet. The number of a page, modulo their count, is its index. */
    private final @Nullable ByteBuffer[] pages;
    /** The number of the page at each index. Rows in the pages before it are gone. */
    private final long[] pageNumbers;
    private final SplittableRandom random = new SplittableRandom(0);
    /**
     * The positions of the rows, by the hash of the key: the number of the page, and the offset in
     * it; 0 if the slot is empty.
     */
    private final long[] slots;
    /**
     * The hash of the key in each slot. If two keys have the same hash, only the later key is
     * cached.
     */
    private final int[] hashes;
    /** The number of the page that receives new rows. It is positive, and only grows. */
    private long pageNumber = 1;
    private int used;
    private long version;

    /** A cache that takes about {@code bytesMax} of heap; with 0 it caches nothing. */
    LatestCache(long bytesMax) {
        pageBytes = (int) Math.min(1 << PAGE_BITS, bytesMax / PAGES_MIN);
        pages = new ByteBuffer[pageBytes == 0 ? 0 : (int) (bytesMax / pageBytes)];
        pageNumbers = new long[pages.length];
        slots = new long[SET_SLOTS * (1 + (int) (bytesMax / BYTES_A_SLOT / SET_SLOTS))];
        hashes = new int[slots.length];
    }

    /**
     * A reader of {@code state}, which must be the backend after the last {@link #written} batch.
     */
    BackendReader over(BackendReader state) {
        return new Reader(this, state);
    }

    /**
     * Identifies the backend state that the cache matches. It increases with each change to the
     * backend.
     */
    long version() {
        return version;
    }

    /**
     * A reader of {@code state} for any thread. It uses the cache only while the cache is at
     * {@code stateVersion}, and adds no rows.
     */
    BackendReader shared(BackendReader state, long stateVersion) {
        return new SharedReader(this, state, stateVersion);
    }

    /** Updates the cache with {@code batch}, which was written to the backend. */
    void written(Batch batch) {
        long stamp = lock.writeLock();
        try {
            version++;
            for (Batch.Row row : batch.log(Table.CURRENT)) {
                switch (row.change()) {
                    case Change.Put put -> hold(row.key(), Optional.of(put.value()));
                    case Change.Delete _ -> forget(row.key());
                }
            }
        } finally {
            lock.unlockWrite(stamp);
        }
    }

    void clear() {
        long stamp = lock.writeLock();
        try {
            version++;
            Arrays.fill(pages, null);
            Arrays.fill(slots, 0);
            used = 0;
        } finally {
            lock.unlockWrite(stamp);
        }
    }

    /** The size of the pages in use. */
    long bytes() {
        return Arrays.stream(pages).filter(page -> page != null).count() * pageBytes;
    }

    private Optional<ByteString> get(ByteString key, BackendReader state) {
        long place = place(key);
        if (place != 0) {
            return row(place);
        }
        Optional<ByteString> read = state.get(Table.CURRENT, key);
        long stamp = lock.writeLock();
        try {
            hold(key, read);
        } finally {
            lock.unlockWrite(stamp);
        }
        return read;
    }

    private Optional<ByteString> getShared(ByteString key, BackendReader state, long stateVersion) {
        long stamp = lock.tryReadLock();
        if (stamp != 0) {
            try {
                long place = version == stateVersion ? place(key) : 0;
                if (place != 0) {
                    return row(place);
                }
            } finally {
                lock.unlockRead(stamp);
            }
        }
        return state.get(Table.CURRENT, key);
    }

    /** The position of the row of {@code key}, as in {@link #slots}; 0 if it is not cached. */
    private long place(ByteString key) {
        int slot = slot(key);
        long place = slots[slot];
        return hashes[slot] == key.hashCode()
                && place != 0 && pageNumbers[index(place >>> PAGE_BITS)] == place >>> PAGE_BITS
                && isOf(key, place) ? place : 0;
    }

    private static int offset(long place) {
        return (int) place & (1 << PAGE_BITS) - 1;
    }

    private boolean isOf(ByteString key, long place) {
        ByteBuffer page = page(place >>> PAGE_BITS);
        int begin = offset(place);
        return page.slice(begin + HEADER_BYTES, page.getInt(begin))
                .equals(key.asReadOnlyByteBuffer());
    }

    private Optional<ByteString> row(long place) {
        ByteBuffer page = page(place >>> PAGE_BITS);
        int begin = offset(place);
        int length = page.getInt(begin + Integer.BYTES);
        return length == NO_ROW
                ? Optional.empty()
                : Optional.of(ByteString.copyFrom(page.slice(
                        begin + HEADER_BYTES + page.getInt(begin), length)));
    }

    private void hold(ByteString key, Optional<ByteString> row) {
        int taken = HEADER_BYTES + key.size() + row.map(ByteString::size).orElse(0);
        if (taken > Math.min(pageBytes, ROW_BYTES_MAX)) {
            forget(key);
            return;
        }
        long place = place(key);
        if (place == 0 || taken > page(place >>> PAGE_BITS).getInt(offset(place) + ROOM_AT)) {
            place = append(key, taken);
        }
        ByteBuffer page = page(place >>> PAGE_BITS);
        page.position(offset(place)).putInt(key.size())
                .putInt(row.map(ByteString::size).orElse(NO_ROW));
        key.copyTo(page.position(offset(place) + HEADER_BYTES));
        row.ifPresent(bytes -> bytes.copyTo(page));
    }

    /** Reserves {@code bytes} for {@code key} in the newest page, and returns the position. */
    private long append(ByteString key, int bytes) {
        if (used + bytes > pageBytes) {
            pageNumber = nextPageNumber();
            used = 0;
        }
        pageNumbers[index(pageNumber)] = pageNumber;
        page(pageNumber).putInt(used + ROOM_AT, bytes);
        int slot = slot(key);
        slots[slot] = pageNumber << PAGE_BITS | used;
        hashes[slot] = key.hashCode();
        used += bytes;
        return slots[slot];
    }

    /*
     * A full cache drops a random page. Clients often renew all their keys in turn. If these are slightly too many, the oldest page is
     * always the one that they need next, and dropping it would leave the cache without a single hit.
     */
    private long nextPageNumber() {
        return pageNumber
                + (pages[index(pageNumber + 1)] == null ? 1 : random.nextInt(1, pages.length));
    }

    private int index(long number) {
        return (int) (number % pages.length);
    }

    private void forget(ByteString key) {
        int slot = slot(key);
        if (hashes[slot] == key.hashCode()) {
            slots[slot] = 0;
        }
    }

    /**
     * The slot that holds the hash of {@code key}, or else an empty or the oldest slot of its set.
     */
    private int slot(ByteString key) {
        int hash = key.hashCode();
        int first = SET_SLOTS * Math.floorMod(hash, slots.length / SET_SLOTS);
        int oldest = first;
        for (int slot = first; slot < first + SET_SLOTS; slot++) {
            if (hashes[slot] == hash) {
                return slot;
            }
            oldest = slots[slot] < slots[oldest] ? slot : oldest;
        }
        return oldest;
    }

    private ByteBuffer page(long number) {
        int index = index(number);
        ByteBuffer page = pages[index];
        if (page == null) {
            page = ByteBuffer.allocate(pageBytes);
            pages[index] = page;
        }
        return page;
    }

    private record SharedReader(LatestCache cache, BackendReader state, long version)
            implements
                BackendReader {
        @Override
        public Optional<ByteString> get(Table table, ByteString key) {
            return table == Table.CURRENT
                    ? cache.getShared(key, state, version)
                    : state.get(table, key);
        }

        @Override
        public Cursor cursor(Table table, ByteString from, ByteString to) {
            return state.cursor(table, from, to);
        }
    }

    private record Reader(LatestCache cache, BackendReader state) implements BackendReader {
        @Override
        public Optional<ByteString> get(Table table, ByteString key) {
            return table == Table.CURRENT ? cache.get(key, state) : state.get(table, key);
        }

        @Override
        public Cursor cursor(Table table, ByteString from, ByteString to) {
            return state.cursor(table, from, to);
        }
    }
}
