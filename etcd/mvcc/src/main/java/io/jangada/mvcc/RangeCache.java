// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.jangada.mvcc.RangeOptions.Content;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.ByteOrder;
import io.jangada.mvcc.backend.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The ranges that lists have read recently. Clients often poll a prefix. The backend would merge its files and look up each large value
 * again for each list. With this cache, a list reads only the keys that have changed since the last one.
 *
 * <p>Invariant: the ranges do not overlap, and each has a record of all keys in it that have changed after its revision. Three rules keep
 * it so:
 * <ol>
 * <li>Before the apply loop publishes a batch, it adds each changed key to the record of its range, and to that of the whole store.
 * <li>A new range takes its first changes from the store's record, because the store may have changed during the read.
 * <li>A range leaves the cache once its record no longer reaches back to its revision.
 * </ol>
 * A restore or an import reuses revisions, so its state gets a new cache.
 *
 * <p>Thread-safe: the monitor guards all fields. No thread holds it while it reads the backend.
 */
final class RangeCache {
    /**
     * After its first fill, the cache admits one byte for this many that lists read. Otherwise, a scan of a large store would move all its
     * values into the heap's old generation, and cause full collections.
     */
    static final int READ_BYTES_PER_ADMITTED = 32;
    static final int RANGES_MAX = 2_048;
    /** The limit of a record of changes: some hundred keys. */
    private static final int CHANGES_BYTES_MAX = 32 << 10;

    private final long bytesMax;
    private final NavigableMap<ByteString, Slot> byStart = new TreeMap<>(ByteOrder.UNSIGNED);
    /** The same ranges, with the least recently used one first. */
    private final Map<ByteString, Slot> byUse = new LinkedHashMap<>(16, 0.75F, true);
    private final ChangedKeys storeChanges;
    private long bytes;
    /** May be negative. If a range had to wait for its whole size, smaller ones would always come first. */
    private long admissibleBytes;

    private record Slot(CachedRange range, ChangedKeys changes) {
        long heapBytes() {
            return range.heapBytes() + changes.heapBytes();
        }

        boolean serves(long revision) {
            return changes.reachesBackTo(Math.min(revision, range.revision()));
        }
    }

    /** A slot, and the keys in which its range may differ from the revision of a read. */
    private record Hit(Slot slot, List<ByteString> changed) {}

    /** An empty cache of up to {@code bytesMax} of heap, for a store at {@code revision}. */
    RangeCache(long bytesMax, long revision) {
        this.bytesMax = bytesMax;
        this.admissibleBytes = bytesMax;
        this.storeChanges = new ChangedKeys(revision, Math.min(CHANGES_BYTES_MAX, bytesMax));
    }

    /** Records the keys that {@code batch} has changed. The store is then at {@code revision}. */
    synchronized void written(Batch batch, long revision) {
        for (Batch.Row row : batch.log(Table.CURRENT)) {
            ByteString key = CachedRange.copy(row.key());
            storeChanges.add(key, revision);
            Slot slot = containing(key);
            if (slot != null) {
                bytes -= slot.heapBytes();
                slot.changes.add(key, revision);
                bytes += slot.heapBytes();
                if (!slot.serves(revision)) {
                    remove(slot);
                }
            }
        }
        shrink();
    }

    /** The result of {@link Reads#page} for a published {@code state}. */
    RangePage page(Reads state, KeyRange range, RangeOptions options, long pageBytesMax) {
        if (!isList(range, options, pageBytesMax)) {
            return state.page(range, options, pageBytesMax);
        }
        long revision = state.resolved(options.revision());
        RangePage cached = cachedPage(state, range, options.at(revision), pageBytesMax);
        if (cached != null) {
            countRead(CachedRange.heapBytes(cached.keyValues()));
            return cached;
        }
        return isAdmitting()
                ? readAndKeep(state, range, options.at(revision).withAllValues(), pageBytesMax)
                : readOnly(state, range, options, pageBytesMax);
    }

    private RangePage readOnly(Reads state, KeyRange range, RangeOptions options,
            long pageBytesMax) {
        PageBuilder found = state.collect(range, options, pageBytesMax);
        countRead(CachedRange.heapBytes(found.size()));
        return found.page(state.reader());
    }

    private RangePage readAndKeep(Reads state, KeyRange range, RangeOptions options,
            long pageBytesMax) {
        RangePage page = state.page(range, options, pageBytesMax);
        ByteString end = page.hasMore()
                ? KeyRange.single(page.keyValues().getLast().key()).end()
                : range.end();
        CachedRange read = CachedRange.of(range.key(), end, options.revision(), options.content(),
                page.keyValues());
        maybeAdd(read);
        countRead(read.heapBytes());
        return page;
    }

    /** The result of {@link Reads#measure} for a published {@code state}. */
    RangeSize measure(Reads state, KeyRange range, RangeOptions options, long pageBytesMax) {
        RangePage page = isList(range, options, pageBytesMax)
                ? cachedPage(state, range, options.at(state.resolved(options.revision())),
                        pageBytesMax)
                : null;
        return page == null ? state.measure(range, options, pageBytesMax) : sizeOf(page);
    }

    private static boolean isList(KeyRange range, RangeOptions options, long pageBytesMax) {
        return !range.isSingle() && !range.isEmpty() && options.content() != Content.COUNT
                && pageBytesMax > 0;
    }

    private static RangeSize sizeOf(RangePage page) {
        long pageBytes = 0;
        ByteString last = ByteString.EMPTY;
        for (KeyValue next : page.keyValues()) {
            int encodedBytes = next.encodedBytes();
            pageBytes += CodedOutputStream.computeUInt32SizeNoTag(encodedBytes) + encodedBytes;
            last = next.key();
        }
        return new RangeSize(page.keyValues().size(), pageBytes, last, page.hasMore());
    }

    /** Joins adjacent ranges into a page; null if there is a gap before the page is full. */
    private @Nullable RangePage cachedPage(Reads state, KeyRange range, RangeOptions options,
            long pageBytesMax) {
        List<KeyValue> found = new ArrayList<>();
        long foundBytes = 0;
        boolean isFull = false;
        ByteString from = range.key();
        CachedRange cached = use(state, from, range.end(), options);
        for (; cached != null; cached = use(state, from, range.end(), options)) {
            for (KeyValue next : cached.within(from, range.end())) {
                if (isFull) {
                    return new RangePage(found, true);
                }
                KeyValue kept = options.content() == cached.content() ? next : next.keyOnly();
                found.add(kept);
                foundBytes += kept.encodedBytes();
                isFull = foundBytes >= pageBytesMax || found.size() == options.limit();
            }
            if (cached.reaches(range.end())) {
                return new RangePage(found, false);
            }
            from = cached.to();
        }
        return isFull
                ? new RangePage(found,
                        state.hasKeys(new KeyRange(from, range.rangeEnd()), options.revision()))
                : null;
    }

    /** The range that contains {@code key}, with its key-values at the revision of {@code options}. The list stops before {@code end}. */
    private @Nullable CachedRange use(Reads state, ByteString key, ByteString end,
            RangeOptions options) {
        Hit hit = find(key, end, options);
        if (hit == null) {
            return null;
        }
        if (hit.changed.isEmpty()) {
            return hit.slot.range;
        }
        CachedRange updated = hit.slot.range.at(options.revision(), hit.changed, state)
                .orElse(null);
        replace(hit.slot, updated);
        return updated;
    }

    private synchronized @Nullable Hit find(ByteString key, ByteString end, RangeOptions options) {
        Slot slot = containing(key);
        if (slot == null || !slot.serves(options.revision())
                || !slot.range.has(options.content())) {
            return null;
        }
        List<ByteString> changed = slot.changes
                .after(Math.min(options.revision(), slot.range.revision()));
        long wantedKeys = Math.min(slot.range.within(key, end).size(),
                options.limit() > 0 ? options.limit() : Long.MAX_VALUE);
        if (changed.size() > wantedKeys) {
            return null; // A narrow list must not pay for the changes of the whole range.
        }
        byUse.put(slot.range.from(), slot); // Moves it to the end.
        return new Hit(slot, changed);
    }

    /* Another thread may have replaced or removed the slot since it was found. */
    private synchronized void replace(Slot found, @Nullable CachedRange updated) {
        Slot present = byStart.get(found.range.from());
        if (present == null || !present.changes.equals(found.changes)) {
            return;
        }
        if (updated == null) {
            remove(present);
        } else if (updated.revision() > present.range.revision()) {
            remove(present);
            add(new Slot(updated, present.changes));
            shrink();
        }
    }

    private synchronized void countRead(long readBytes) {
        admissibleBytes = Math.min(bytesMax, admissibleBytes + readBytes / READ_BYTES_PER_ADMITTED);
    }

    private synchronized boolean isAdmitting() {
        return admissibleBytes > 0;
    }

    private synchronized void maybeAdd(CachedRange read) {
        if (!isAdmitting() || !storeChanges.reachesBackTo(read.revision())
                || !isWorthKeeping(read)) {
            return;
        }
        List<Slot> replaced = overlapping(read);
        if (!replaced.stream().allMatch(slot -> read.has(slot.range.content()))) {
            return; // Values are more expensive to read again than keys.
        }
        long bytesBefore = bytes;
        replaced.forEach(slot -> trim(slot, read));
        add(read, storeChanges);
        admissibleBytes -= Math.max(0, bytes - bytesBefore);
        shrink();
    }

    private void shrink() {
        while (bytes > bytesMax) {
            remove(byUse.values().iterator().next());
        }
    }

    /* The backend reads a tiny range quickly, whereas a list that had to join thousands of them would be slow. */
    private boolean isWorthKeeping(CachedRange range) {
        return !range.keyValues().isEmpty() && range.heapBytes() >= bytesMax / RANGES_MAX
                && range.heapBytes() <= bytesMax;
    }

    /** Keeps only the parts of {@code slot} that lie outside {@code read}. */
    private void trim(Slot slot, CachedRange read) {
        remove(slot);
        CachedRange cached = slot.range;
        if (ByteOrder.compare(cached.from(), read.from()) < 0) {
            add(cached.part(cached.from(), read.from()), slot.changes);
        }
        if (!read.reaches(cached.to())) {
            add(cached.part(read.to(), cached.to()), slot.changes);
        }
    }

    private List<Slot> overlapping(CachedRange read) {
        Slot first = containing(read.from());
        ByteString from = first == null ? read.from() : first.range.from();
        return List.copyOf(
                (read.to().isEmpty() ? byStart.tailMap(from) : byStart.subMap(from, read.to()))
                        .values());
    }

    private @Nullable Slot containing(ByteString key) {
        Map.Entry<ByteString, Slot> floor = byStart.floorEntry(key);
        return floor != null && ByteOrder.isWithin(key, floor.getKey(), floor.getValue().range.to())
                ? floor.getValue()
                : null;
    }

    /* If more than about a quarter of a range's keys have changed, a scan is cheaper than their lookups. */
    private void add(CachedRange range, ChangedKeys known) {
        add(new Slot(range,
                known.copyFor(range, Math.min(CHANGES_BYTES_MAX, range.heapBytes() / 4))));
    }

    private void add(Slot slot) {
        if (isWorthKeeping(slot.range) && slot.serves(slot.range.revision())) {
            byStart.put(slot.range.from(), slot);
            byUse.put(slot.range.from(), slot);
            bytes += slot.heapBytes();
        }
    }

    private void remove(Slot slot) {
        byStart.remove(slot.range.from());
        byUse.remove(slot.range.from());
        bytes -= slot.heapBytes();
    }
}
