// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.BackendReader;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.mvcc.backend.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The cache saves backend reads, and stays within its size limit. */
final class LatestCacheTest {
    private static final long BYTES_MAX = 64 << 10;

    private final State state = new State();
    private final LatestCache cache = new LatestCache(BYTES_MAX);
    private final BackendReader reader = cache.over(state);

    @Test
    void readsWhatWasWrittenWithoutTheBackend() {
        put("a", "1");
        assertThat(get("a")).contains("1");
        put("a", "2");
        assertThat(get("a")).contains("2");
        assertThat(state.asked).isEmpty();
    }

    @Test
    void remembersARowThatIsNotThere() {
        assertThat(get("a")).isEmpty();
        assertThat(get("a")).isEmpty();
        assertThat(state.asked).containsExactly("a");
        put("a", "1");
        assertThat(get("a")).contains("1");
    }

    @Test
    void asksAgainAfterADeletion() {
        put("a", "1");
        Batch batch = new Batch();
        batch.delete(Table.CURRENT, StoreContract.bytes("a"));
        cache.written(batch);
        assertThat(get("a")).isEmpty();
        assertThat(state.asked).containsExactly("a");
    }

    @Test
    void followsACompaction() {
        ByteString key = StoreContract.bytes("a");
        Link gone = Link.first(new ChangeId(2, 0, EventType.DELETE));
        ByteString tombstone = Version.encode(gone, KeyValue.deleted(key, 2)).history();
        MemoryBackend backend = new MemoryBackend();
        Batch batch = new Batch();
        batch.put(Table.CURRENT, key, tombstone);
        batch.put(Table.HISTORY, gone.id().row(), tombstone);
        backend.write(batch);
        cache.written(batch);
        Reads reads = new Reads(backend.snapshot(), 3, 3, KeyCounts.UNKNOWN);
        assertThat(
                new Compactor(backend, cache, LiveBytes.load(reads, -1, 0), reads).step(reads, 10))
                .isFalse();
        assertThat(cache.over(backend.snapshot()).get(Table.CURRENT, key)).isEmpty();
    }

    @Test
    void theLastOfTwoChangesInABatchCounts() {
        Batch batch = new Batch();
        batch.put(Table.CURRENT, StoreContract.bytes("a"), StoreContract.bytes("1"));
        batch.put(Table.CURRENT, StoreContract.bytes("a"), StoreContract.bytes("2"));
        cache.written(batch);
        assertThat(get("a")).contains("2");
    }

    @Test
    void newRowsReplaceOldOnes() {
        put("a", "1");
        for (int i = 0; i < 500; i++) {
            put("b" + i, "v".repeat(1000));
            assertThat(get("b" + i)).contains("v".repeat(1000));
        }
        assertThat(state.asked).isEmpty();
        get("a");
        assertThat(state.asked).containsExactly("a");
    }

    /** The cache has room for 64 of these rows. */
    @Test
    void keysThatAreReadInTurnStillHitIfTheyAreSlightlyTooMany() {
        for (int i = 0; i < 1_400; i++) {
            String value = "v".repeat(1000) + i % 70;
            state.rows.put(StoreContract.bytes("k" + i % 70), StoreContract.bytes(value));
            assertThat(get("k" + i % 70)).contains(value);
        }
        assertThat(state.asked).hasSizeLessThan(800);
    }

    /** The cache has 65 sets, and the hashes of these keys differ by multiples of 65. */
    @Test
    void fourRowsShareASetAndAFifthReplacesTheOldest() {
        List<String> keys = List.of("aa", "cd", "eg", "gj", "im");
        keys.forEach(key -> put(key, key));
        keys.subList(1, 5).forEach(key -> assertThat(get(key)).contains(key));
        assertThat(state.asked).isEmpty();
        assertThat(get("aa")).isEmpty();
        assertThat(state.asked).containsExactly("aa");
    }

    @Test
    void ofTwoRowsWithOneHashTheLaterOneIsHeld() {
        put("Aa", "1");
        put("BB", "2"); // Their hashes are equal.
        assertThat(get("BB")).contains("2");
        assertThat(state.asked).isEmpty();
        assertThat(get("Aa")).isEmpty();
        assertThat(state.asked).containsExactly("Aa");
    }

    @Test
    void neverHoldsMoreThanItsBound() {
        for (int i = 0; i < 1000; i++) {
            put("key" + i % 17, "v".repeat(i % 900));
            assertThat(cache.bytes()).isBetween(0L, BYTES_MAX);
        }
        cache.clear();
        assertThat(cache.bytes()).isZero();
    }

    @Test
    void aRowThatIsTooLongHidesNoOlderOne() {
        put("a", "1");
        put("a", "v".repeat(5000));
        state.rows.put(StoreContract.bytes("a"), StoreContract.bytes("large"));
        assertThat(get("a")).contains("large");
        assertThat(state.asked).containsExactly("a");
    }

    @Test
    void holdsNoLongRow() {
        LatestCache large = new LatestCache(1 << 20);
        Batch batch = new Batch();
        ByteString row = ByteString.copyFrom(new byte[LatestCache.ROW_BYTES_MAX]);
        batch.put(Table.CURRENT, StoreContract.bytes("a"), row);
        large.written(batch);
        assertThat(large.bytes()).isZero();
    }

    @Test
    void asksForRowsOfOtherTables() {
        put("a", "1");
        reader.get(Table.META, StoreContract.bytes("a"));
        assertThat(state.asked).containsExactly("a");
    }

    @Test
    void aBusyKeyTakesNoMoreRoom() {
        put("a", "v".repeat(1000));
        long bytes = cache.bytes();
        for (int i = 0; i < 100; i++) {
            put("a", "v".repeat(1000));
            put("a", "v");
        }
        assertThat(get("a")).contains("v");
        assertThat(cache.bytes()).isEqualTo(bytes);
    }

    @Test
    void aLongerRowLeavesItsNeighborAlone() {
        put("a", "1");
        put("b", "2");
        put("a", "11");
        assertThat(get("a")).contains("11");
        assertThat(get("b")).contains("2");
        assertThat(state.asked).isEmpty();
    }

    @Test
    void otherThreadsReadCachedRowsButAddNone() {
        put("a", "1");
        BackendReader shared = cache.shared(state, cache.version());
        assertThat(shared.get(Table.CURRENT, StoreContract.bytes("a")))
                .contains(StoreContract.bytes("1"));
        shared.get(Table.CURRENT, StoreContract.bytes("b"));
        shared.get(Table.CURRENT, StoreContract.bytes("b"));
        assertThat(state.asked).containsExactly("b", "b");
    }

    @Test
    void aReaderOfAnOlderStateSeesNoNewerRow() {
        BackendReader shared = cache.shared(state, cache.version());
        put("a", "1");
        assertThat(shared.get(Table.CURRENT, StoreContract.bytes("a"))).isEmpty();
    }

    @Test
    void aReaderOfAReplacedStateSeesNoRowOfTheNewOne() {
        BackendReader shared = cache.shared(new State(), cache.version());
        cache.clear();
        state.rows.put(StoreContract.bytes("a"), StoreContract.bytes("restored"));
        assertThat(get("a")).contains("restored");
        assertThat(shared.get(Table.CURRENT, StoreContract.bytes("a"))).isEmpty();
    }

    @Test
    void aPageOfOneKeyComesFromTheCacheWhileItsViewIsTheLatest() {
        KeyRange key = KeyRange.single(StoreContract.bytes("a"));
        CountingBackend backend = new CountingBackend(new MemoryBackend());
        try (MvccStore store = MvccStore.open(backend)) {
            StoreContract.put(store, "a", "1");
            try (ReadView view = store.view()) {
                backend.gets = 0;
                RangePage cached = view.page(key, RangeOptions.LATEST, 1);
                assertThat(backend.gets).isZero();

                StoreContract.put(store, "a", "2");
                assertThat(view.page(key, RangeOptions.LATEST, 1)).isEqualTo(cached);
                assertThat(cached.keyValues()).extracting(KeyValue::value)
                        .containsExactly(StoreContract.bytes("1"));
            }
        }
    }

    @Test
    void aViewAgreesWithItsRevisionWhileTheApplyLoopWrites() {
        ByteString key = StoreContract.bytes("a");
        try (MvccStore store = MvccStore.open(new MemoryBackend(), 1 << 10)) {
            CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
                for (long revision = 2; revision < 20_000; revision++) {
                    ApplyBatch batch = store.beginBatch();
                    WriteTxn txn = batch.begin();
                    txn.put(key, StoreContract.bytes(Long.toString(revision)), 0);
                    txn.commit();
                    batch.commit();
                }
            });
            do {
                try (ReadView view = store.viewInMemory()) {
                    assertThat(view.get(key).map(kv -> kv.value().toStringUtf8()).orElse("1"))
                            .isEqualTo(Long.toString(view.revision()));
                }
            } while (!writer.isDone());
            writer.join();
        }
    }

    private void put(String key, String value) {
        Batch batch = new Batch();
        batch.put(Table.CURRENT, StoreContract.bytes(key), StoreContract.bytes(value));
        cache.written(batch);
    }

    private Optional<String> get(String key) {
        return reader.get(Table.CURRENT, StoreContract.bytes(key)).map(ByteString::toStringUtf8);
    }

    /** A backend state that records which rows were read. */
    private static final class State implements BackendReader {
        private final Map<ByteString, ByteString> rows = new HashMap<>();
        private final List<String> asked = new ArrayList<>();

        @Override
        public Optional<ByteString> get(Table table, ByteString key) {
            asked.add(key.toStringUtf8());
            return Optional.ofNullable(rows.get(key));
        }

        @Override
        public Cursor cursor(Table table, ByteString from, ByteString to) {
            throw new UnsupportedOperationException();
        }
    }
}
