// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.corruption;

import io.jangada.mvcc.KvHash;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Remembers the hashes that HashKV gave for revisions before the history was compacted there, since the deletions change the hash (etcd:
 * hashStorage). Kept in memory, as in etcd.
 *
 * <p>Each hash reads the whole history, even if no client ever asks for it. So large states get none, and only one is computed at a time.
 * The apply loop reports compactions; any thread may ask for hashes.
 */
final class CompactionHashes {
    /** The maximum size of a state that is hashed; this takes a second or two. */
    static final long STATE_BYTES_MAX = 64 << 20;

    private final MvccStore store;
    private final Executor readers;
    private final long stateBytesMax;
    private final ConcurrentNavigableMap<Long, CompletableFuture<KvHash>> hashes = new ConcurrentSkipListMap<>();
    private final AtomicInteger unfinished = new AtomicInteger();
    /** The last hash that was started. Used by the apply loop only. */
    private CompletableFuture<?> last = CompletableFuture.allOf();

    /**
     * The hashes of {@code store}.
     *
     * @param readers runs the work; may reject it
     * @param stateBytesMax larger states are not hashed
     */
    CompactionHashes(MvccStore store, Executor readers, long stateBytesMax) {
        this.store = store;
        this.readers = readers;
        this.stateBytesMax = stateBytesMax;
    }

    /**
     * The history is compacted up to {@code revision}. Apply loop: see {@link io.jangada.server.internal.apply.ApplyObserver#compacted(long, long)}.
     */
    void compacted(long revision, long before) {
        if (store.dbSizeInUseBytes() > stateBytesMax
                || unfinished.get() >= HashReporter.COMPACTIONS_MAX) {
            return;
        }
        unfinished.incrementAndGet();
        ReadView view = store.view();
        CompletableFuture<KvHash> hash = last.handleAsync(
                (_, _) -> view.hashKvBefore(revision, before), readers);
        last = hash;
        hashes.put(revision, hash);
        while (hashes.size() > HashReporter.COMPACTIONS_MAX) {
            hashes.pollFirstEntry();
        }
        var _ = hash.whenComplete((_, failed) -> {
            view.close();
            unfinished.decrementAndGet();
            if (failed != null) {
                hashes.remove(revision, hash);
            }
        });
    }

    /** Forgets all hashes, because a snapshot has replaced the state. After a repair, they may be those of another history. */
    void clear() {
        hashes.clear();
    }

    /** The hash of {@code revision}, possibly not yet complete; empty if the history was not compacted there recently. */
    Optional<CompletableFuture<KvHash>> find(long revision) {
        return Optional.ofNullable(hashes.get(revision));
    }
}
