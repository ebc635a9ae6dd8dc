// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.RangeOptions.Content;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.ByteOrder;
import io.jangada.mvcc.backend.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The ranges that lists have read recently, and that have not changed since. Clients often poll a prefix. The backend would merge its files
 * and look up each large value again for each list.
 *
 * <p>Invariant: the ranges do not overlap, and each is true from its own revision up to the latest one. Two rules keep it so:
 * <ol>
 * <li>Before the apply loop publishes a batch, it drops each range in which that batch creates, changes or deletes a key.
 * <li>A reader adds a range only if the revision that it has read is still the latest.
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

    private final long bytesMax;
    private final NavigableMap<ByteString, CachedRange> byStart = new TreeMap<>(ByteOrder.UNSIGNED);
    /** The same ranges, with the least recently used one first. */
    private final Map<ByteString, CachedRange> byUse = new LinkedHashMap<>(16, 0.75F, true);
    private long latestRevision;
    private long bytes;
    /** May be negative. If a range had to wait for its whole size, smaller ones would always come first. */
    private long admissibleBytes;

    /** An empty cache of up to {@code bytesMax} of heap, for a store at {@code revision}. */
    RangeCache(long bytesMax, long revision) {
        this.bytesMax = bytesMax;
        this.admissibleBytes = bytesMax;
        this.latestRevision = revision;
    }

    /** Drops the ranges that {@code batch} has changed. The store is then at {@code revision}. */
    synchronized void written(Batch batch, long revision) {
        latestRevision = revision;
        if (byStart.isEmpty()) {
            return;
        }
        for (Batch.Row row : batch.log(Table.CURRENT)) {
            CachedRange changed = containing(row.key());
            if (changed != null) {
                remove(changed);
            }
        }
    }

    /** The result of {@link Reads#page} for a published {@code state}. */
    RangePage page(Reads state, KeyRange range, RangeOptions options, long pageBytesMax) {
        if (range.isSingle() || range.isEmpty() || options.content() == Content.COUNT
                || pageBytesMax <= 0) {
            return state.page(range, options, pageBytesMax);
        }
        long revision = state.resolved(options.revision());
        RangePage page = cachedPage(state, range, options.at(revision), pageBytesMax);
        if (page == null) {
            page = state.page(range, options, pageBytesMax);
            ByteString end = page.hasMore()
                    ? KeyRange.single(page.keyValues().get(page.keyValues().size() - 1).key()).end()
                    : range.end();
            maybeAdd(CachedRange.of(range.key(), end, revision, options.content(),
                    page.keyValues()));
        }
        countRead(CachedRange.heapBytes(page.keyValues()));
        return page;
    }

    /** Joins adjacent ranges into a page; null if there is a gap before the page is full. */
    private @Nullable RangePage cachedPage(Reads state, KeyRange range, RangeOptions options,
            long pageBytesMax) {
        List<KeyValue> found = new ArrayList<>();
        long foundBytes = 0;
        boolean isFull = false;
        ByteString from = range.key();
        for (CachedRange cached = use(from, options); cached != null; cached = use(from, options)) {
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

    private synchronized @Nullable CachedRange use(ByteString key, RangeOptions options) {
        CachedRange cached = containing(key);
        if (cached == null || cached.revision() > options.revision()
                || !cached.has(options.content())) {
            return null;
        }
        byUse.put(cached.from(), cached); // Moves it to the end.

        return cached;
    }

    private synchronized void countRead(long readBytes) {
        admissibleBytes = Math.min(bytesMax, admissibleBytes + readBytes / READ_BYTES_PER_ADMITTED);
    }

    private synchronized void maybeAdd(CachedRange read) {
        if (read.revision() != latestRevision || admissibleBytes <= 0 || !isWorthKeeping(read)) {
            return;
        }
        List<CachedRange> replaced = overlapping(read);
        if (!replaced.stream().allMatch(cached -> read.has(cached.content()))) {
            return; // Values are more expensive to read again than keys.
        }
        long bytesBefore = bytes;
        replaced.forEach(cached -> trim(cached, read));
        add(read);
        admissibleBytes -= Math.max(0, bytes - bytesBefore);
        while (bytes > bytesMax) {
            remove(byUse.values().iterator().next());
        }
    }

    /* The backend reads a tiny range quickly, whereas a list that had to join thousands of them would be slow. */
    private boolean isWorthKeeping(CachedRange range) {
        return !range.keyValues().isEmpty() && range.heapBytes() >= bytesMax / RANGES_MAX
                && range.heapBytes() <= bytesMax;
    }

    /** Keeps only the parts of {@code cached} that lie outside {@code read}. */
    private void trim(CachedRange cached, CachedRange read) {
        remove(cached);
        if (ByteOrder.compare(cached.from(), read.from()) < 0) {
            add(cached.part(cached.from(), read.from()));
        }
        if (!read.reaches(cached.to())) {
            add(cached.part(read.to(), cached.to()));
        }
    }

    private List<CachedRange> overlapping(CachedRange read) {
        ByteString from = Objects.requireNonNullElse(containing(read.from()), read).from();
        return List.copyOf(
                (read.to().isEmpty() ? byStart.tailMap(from) : byStart.subMap(from, read.to()))
                        .values());
    }

    private @Nullable CachedRange containing(ByteString key) {
        Map.Entry<ByteString, CachedRange> floor = byStart.floorEntry(key);
        return floor != null && ByteOrder.isWithin(key, floor.getKey(), floor.getValue().to())
                ? floor.getValue()
                : null;
    }

    private void add(CachedRange range) {
        if (!isWorthKeeping(range)) {
            return;
        }
        byStart.put(range.from(), range);
        byUse.put(range.from(), range);
        bytes += range.heapBytes();
    }

    private void remove(CachedRange range) {
        byStart.remove(range.from());
        byUse.remove(range.from());
        bytes -= range.heapBytes();
    }
}
