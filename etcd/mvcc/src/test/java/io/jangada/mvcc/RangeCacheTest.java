// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import static io.jangada.mvcc.StoreContract.bytes;
import static io.jangada.mvcc.StoreContract.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.RangeOptions.Content;
import io.jangada.mvcc.backend.MemoryBackend;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RangeCacheTest {
    private static final int CACHE_BYTES = 100_000;

    private final CountingBackend backend = new CountingBackend(new MemoryBackend());
    private final MvccStore store = MvccStore.open(backend, 2 * CACHE_BYTES);

    RangeCacheTest() {
        put(store, "a1", "one");
        put(store, "a3", "three");
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void repeatedListReadsNoRowsWhileOtherKeysChange() {
        assertThat(readsRows("a")).isTrue();
        put(store, "b", "other");

        assertThat(readsRows("a")).isFalse();
        assertThat(readsRows("a3")).isFalse();
    }

    @Test
    void overlappingListsAddUp() {
        assertThat(readsRows("a")).isTrue();
        try (ReadView view = store.view()) {
            assertThat(view.page(KeyRange.ALL, RangeOptions.LATEST.limitedTo(1), Long.MAX_VALUE)
                    .hasMore()).isTrue();
        }

        assertThat(readsRows("a")).isFalse();
        assertThat(values("a")).containsExactly("one", "three");
    }

    @Test
    void listShowsNewAndChangedKeys() {
        assertThat(values("a")).containsExactly("one", "three");
        put(store, "a2", "two");
        assertThat(values("a")).containsExactly("one", "two", "three");
        put(store, "a1", "new");
        assertThat(values("a")).containsExactly("new", "two", "three");
    }

    @Test
    void narrowListDoesNotLookUpTheChangesAroundIt() {
        putMany("m", 100);
        assertThat(readsRows("m")).isTrue();
        for (int i = 140; i < 150; i++) {
            put(store, "m" + i, "new");
        }
        backend.gets = 0;

        assertThat(values("m145")).containsExactly("new");

        assertThat(backend.gets).isZero();
    }

    @Test
    void listAfterAWriteReadsOnlyTheChangedKey() {
        putMany("m", 100);
        assertThat(rowsRead("m")).isGreaterThanOrEqualTo(100);

        put(store, "m150", "new");

        assertThat(rowsRead("m")).isOne();
        assertThat(rowsRead("m")).isZero();
        assertThat(values("m")).hasSize(100).containsOnlyOnce("new");
    }

    @Test
    void olderViewReadsOnlyTheKeysThatALaterListHasUpdated() {
        putMany("m", 100);
        assertThat(values("m")).hasSize(100);
        try (ReadView older = store.view()) {
            put(store, "m150", "new");
            assertThat(values("m")).contains("new");
            long before = backend.rows;
            long getsBefore = backend.gets;

            assertThat(values(older, "m", RangeOptions.LATEST)).containsOnly("old");
            assertThat(backend.rows).isEqualTo(before);
            assertThat(backend.gets - getsBefore)
                    .isOne();
        }
    }

    @Test
    void rangeEntersTheCacheAlthoughTheStoreHasChangedDuringItsRead() {
        putMany("m", 100);
        try (ReadView older = store.view()) {
            put(store, "m150", "new");
            assertThat(values(older, "m", RangeOptions.LATEST)).containsOnly("old");
        }

        assertThat(rowsRead("m")).isOne();
        assertThat(values("m")).containsOnlyOnce("new");
    }

    @Test
    void listOfOneKeyDoesNotReadAllNewLargeValuesOfItsCachedRange() {
        putMany("m", 100);
        assertThat(values("m")).hasSize(100);
        for (int i = 0; i < 20; i++) {
            put(store, "m2" + i, "v".repeat(CachedRange.UPDATE_BYTES_MAX));
        }

        assertThat(rowsRead("m100")).isLessThan(10);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void pagesAndSizesEqualThoseWithoutACache(long seed) {
        Random random = new Random(seed);
        try (MvccStore plain = MvccStore.open(new MemoryBackend(), 0)) {
            put(plain, "a1", "one");
            put(plain, "a3", "three");
            Deque<List<ReadView>> views = new ArrayDeque<>();
            for (int step = 0; step < 600; step++) {
                long batchSeed = random.nextLong();
                List.of(store, plain).forEach(one -> writeBatch(one, new Random(batchSeed)));
                views.addFirst(List.of(store.view(), plain.view()));
                if (views.size() > 5) {
                    views.removeLast().forEach(ReadView::close);
                }
                views.stream().filter(_ -> random.nextBoolean())
                        .forEach(pair -> compare(pair.get(0), pair.get(1), random));
            }
            views.forEach(pair -> pair.forEach(ReadView::close));
        }
    }

    private static void writeBatch(MvccStore target, Random random) {
        ApplyBatch batch = target.beginBatch();
        for (int left = random.nextInt(50) == 0 ? 500 : 1 + random.nextInt(3); left > 0; left--) {
            WriteTxn txn = batch.begin();
            if (random.nextInt(5) == 0) {
                txn.deleteRange(KeyRange.single(randomKey(random)));
            } else {
                txn.put(randomKey(random), bytes("v".repeat(random.nextInt(700))), 0);
            }
            txn.commit();
        }
        batch.commit();
    }

    private static void compare(ReadView cached, ReadView plain, Random random) {
        KeyRange range = random.nextBoolean()
                ? KeyRange.ALL
                : new KeyRange(randomKey(random), randomKey(random));
        RangeOptions options = new RangeOptions(
                random.nextBoolean() ? 0 : Math.max(1, plain.revision() - random.nextInt(10)),
                random.nextInt(3) * 20L,
                random.nextBoolean() ? Content.KEYS : Content.KEYS_AND_VALUES);
        long bytesMax = 1L + random.nextInt(50_000);

        assertThat(cached.measure(range, options, bytesMax))
                .isEqualTo(plain.measure(range, options, bytesMax));
        assertThat(cached.page(range, options, bytesMax))
                .isEqualTo(plain.page(range, options, bytesMax));
    }

    private static ByteString randomKey(Random random) {
        return bytes("k" + (100 + random.nextInt(120)));
    }

    private void putMany(String prefix, int count) {
        for (int i = 0; i < count; i++) {
            put(store, prefix + (100 + i), "old");
        }
    }

    @Test
    void olderAndLaterViewsSeeTheirOwnRevisions() {
        try (ReadView older = store.view()) {
            put(store, "a1", "new");

            assertThat(values(older, "a", RangeOptions.LATEST)).containsExactly("one", "three");
            assertThat(values("a")).containsExactly("new", "three");
            assertThat(values(older, "a", RangeOptions.LATEST)).containsExactly("one", "three");
        }
    }

    @Test
    void listsWithAndWithoutValuesGetWhatTheyAskFor() {
        RangeOptions keys = RangeOptions.LATEST.returning(Content.KEYS);
        try (ReadView view = store.view()) {
            assertThat(values(view, "a", keys)).containsExactly("", "");
            assertThat(values("a")).containsExactly("one", "three");
            assertThat(values(view, "a", keys)).containsExactly("", "");
        }
    }

    @Test
    void cachedRangeOfACompactedRevisionIsRefused() {
        RangeOptions old = RangeOptions.LATEST.at(store.revision());
        assertThat(values("a")).hasSize(2);
        put(store, "b", "other");
        StoreContract.compact(store, store.revision());

        try (ReadView view = store.view()) {
            assertThatThrownBy(() -> values(view, "a", old)).isInstanceOf(CompactedException.class);
        }
    }

    @Test
    void restoredStateSharesNoRangesWithAnOldViewOfTheSameRevision() throws IOException {
        try (MvccStore other = MvccStore.open(new MemoryBackend()); ReadView old = store.view()) {
            put(other, "a1", "x");
            put(other, "a2", "y");
            store.restore(new ByteArrayInputStream(StoreContract.state(other)));

            assertThat(values(old, "a", RangeOptions.LATEST)).containsExactly("one", "three");
            assertThat(values("a")).containsExactly("x", "y");
        }
    }

    @Test
    void importSharesNoRangesWithAnOldViewOfTheSameRevision() throws MalformedHistoryException {
        try (ReadView old = store.view()) {
            long revision = old.revision();
            ApplyBatch batch = store.beginBatch();
            batch.importChange(new ChangeId(revision, 1, EventType.PUT).row(),
                    new KeyValue(bytes("a2"), revision, revision, 1, bytes("two"), 0).encode());
            batch.commit();

            assertThat(values(old, "a", RangeOptions.LATEST)).containsExactly("one", "three");
            assertThat(values("a")).containsExactly("one", "two", "three");
        }
    }

    @Test
    void fullCacheAdmitsSlowlyAndDropsTheLeastRecentlyUsedRange() {
        List.of("w", "x", "y", "z")
                .forEach(key -> put(store, key, "v".repeat(CACHE_BYTES * 2 / 5)));
        assertThat(Stream.of("w", "x", "y", "x").map(this::readsRows)).containsExactly(true, true,
                true, false);

        long misses = Stream.generate(() -> "z").limit(100).filter(this::readsRows).count();

        assertThat(misses).isBetween(10L, (long) RangeCache.READ_BYTES_PER_ADMITTED);
        assertThat(Stream.of("x", "y").map(this::readsRows)).containsExactly(false, true);
    }

    @Test
    void smallChangingRangeLeavesRoomForALargerOne() {
        put(store, "large", "v".repeat(CACHE_BYTES / 10));
        for (int i = 0; i < 300; i++) {
            put(store, "a2", "v" + i);
            assertThat(values("a")).hasSize(3);
            assertThat(values(i < 200 ? "a1" : "large")).hasSize(1);
        }

        assertThat(readsRows("large")).isFalse();
    }

    @Test
    void listWithoutValuesKeepsTheCachedValues() {
        assertThat(readsRows("a1")).isTrue();
        try (ReadView view = store.view()) {
            assertThat(values(view, "a", RangeOptions.LATEST.returning(Content.KEYS))).hasSize(2);
        }

        assertThat(readsRows("a1")).isFalse();
    }

    @Test
    void tinyRangeIsNotCached() {
        CountingBackend counted = new CountingBackend(new MemoryBackend());
        try (MvccStore large = MvccStore.open(counted)) {
            put(large, "a1", "one");
            try (ReadView view = large.view()) {
                assertThat(values(view, "a", RangeOptions.LATEST)).hasSize(1);
                long before = counted.rows;
                assertThat(values(view, "a", RangeOptions.LATEST)).hasSize(1);
                assertThat(counted.rows).isGreaterThan(before);
            }
        }
    }

    @Test
    void emptyRangeIsNotCached() {
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        txn.deleteRange(KeyRange.ALL);
        txn.commit();
        batch.commit();
        assertThat(values("a")).isEmpty();
        long before = backend.rows;
        assertThat(values("a")).isEmpty();
        assertThat(backend.rows).isGreaterThan(before);
    }

    private boolean readsRows(String prefix) {
        return rowsRead(prefix) > 0;
    }

    private long rowsRead(String prefix) {
        long before = backend.rows + backend.gets;
        assertThat(values(prefix)).isNotEmpty();
        return backend.rows + backend.gets - before;
    }

    private List<String> values(String prefix) {
        try (ReadView view = store.view()) {
            return values(view, prefix, RangeOptions.LATEST);
        }
    }

    private static List<String> values(ReadView view, String prefix, RangeOptions options) {
        return view.page(KeyRange.prefix(bytes(prefix)), options, Long.MAX_VALUE).keyValues()
                .stream().map(found -> found.value().toStringUtf8()).toList();
    }
}
