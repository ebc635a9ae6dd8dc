// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import io.jangada.mvcc.backend.BackendReader;
import io.jangada.mvcc.backend.BackendSnapshot;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The state after one batch, which all its readers share. Thread-safe.
 *
 * <p>The apply loop creates it after each batch, and holds a reference until the next one. Each
 * view holds a reference too. The last release closes the snapshot.
 */
final class Published {
    private final BackendSnapshot snapshot;
    private final Reads reads;
    private final LatestCache cache;
    private final long cacheVersion;
    private final RangeCache ranges;
    private final AtomicInteger references = new AtomicInteger(1);

    /** Both caches must match {@code snapshot} now. */
    Published(BackendSnapshot snapshot, LatestCache cache, RangeCache ranges, long revision,
            long compactRevision,
            KeyCounts counts) {
        this.snapshot = snapshot;
        this.cache = cache;
        this.ranges = ranges;
        this.cacheVersion = cache.version();
        this.reads = new Reads(snapshot, revision, compactRevision, counts);
    }

    Reads reads() {
        return reads;
    }

    /** Reads of the same state that never wait for the disk. */
    Reads readsInMemory() {
        return cached(snapshot.inMemory());
    }

    /** Reads of single keys, which look into the cache first. */
    Reads readsOfKeys() {
        return cached(snapshot);
    }

    private Reads cached(BackendReader rows) {
        return new Reads(cache.shared(rows, cacheVersion), reads.revision(),
                reads.compactRevision(), reads.counts());
    }

    RangeCache ranges() {
        return ranges;
    }

    BackendSnapshot snapshot() {
        return snapshot;
    }

    /** Takes a reference. Fails if the last one was released; then there is a newer state. */
    boolean tryAcquire() {
        int held = references.get();
        while (held > 0) {
            if (references.compareAndSet(held, held + 1)) {
                return true;
            }
            held = references.get();
        }
        return false;
    }

    void release() {
        if (references.decrementAndGet() == 0) {
            snapshot.close();
        }
    }
}
