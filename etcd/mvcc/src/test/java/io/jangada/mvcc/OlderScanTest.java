// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import static io.jangada.mvcc.StoreContract.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.RangeOptions.Content;
import io.jangada.mvcc.backend.MemoryBackend;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lists at an older revision: their results, and how many rows they read. */
final class OlderScanTest {
    private static final int KEYS = 100;
    private static final KeyRange RANGE = KeyRange.prefix(bytes("key"));

    private final CountingBackend backend = new CountingBackend(new MemoryBackend());
    private final MvccStore store = MvccStore.open(backend, 0);
    private final Model model = new Model();

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void pagesMatchTheModel(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 150; round++) {
            changeSomeKeys(random);
            if (random.nextInt(50) == 0) {
                model.compactRevision = Math.max(model.compactRevision + 1,
                        model.revision - random.nextInt(40));
                StoreContract.compact(store, model.compactRevision);
            }
            store.compactStep(1 + random.nextInt(30));
            checkPage(random, seed);
            checkPage(random, seed);
        }
    }

    private void changeSomeKeys(Random random) {
        long main = ++model.revision;
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        for (int left = random.nextInt(20); left >= 0; left--) {
            ByteString key = bytes((random.nextInt(4) == 0 ? "other" : "key") + random.nextInt(40));
            if (left > 0 && random.nextInt(5) == 0) {
                txn.deleteRange(KeyRange.single(key));
                model.delete(KeyRange.single(key), main);
            } else {
                ByteString value = bytes("v".repeat(1 << random.nextInt(12)));
                txn.set(key, value, 0);
                model.put(key, value, 0, main);
            }
        }
        txn.commit();
        batch.commit();
    }

    private void checkPage(Random random, long seed) {
        RangeOptions options = new RangeOptions(
                random.nextLong(Math.max(1, model.compactRevision), model.revision + 1),
                random.nextBoolean() ? 0 : random.nextInt(40),
                random.nextBoolean() ? Content.KEYS : Content.KEYS_AND_VALUES);
        long bytesMax = 1L << random.nextInt(8, 17);
        RangeResult all = model.range(RANGE, options, model.revision);
        int count = 0;
        for (long bytes = 0; bytes < bytesMax && count < all.keyValues().size(); count++) {
            bytes += all.keyValues().get(count).encodedBytes();
        }
        try (ReadView view = store.view()) {
            assertThat(view.page(RANGE, options, bytesMax)).as("seed %d", seed).isEqualTo(
                    new RangePage(all.keyValues().subList(0, count), count < all.count()));
        }
    }

    @Test
    void keysThatAreRenewedInTurnNeedOneLookupEach() {
        long older = setAll("key", KEYS);
        for (int round = 0; round < 20; round++) {
            setAll("other", KEYS / 4);
            setAll("key", KEYS);
        }

        assertThat(list(older, 0)).hasSize(KEYS).allMatch(kv -> kv.version() == 1);
        assertThat(backend.historyGets).isEqualTo(KEYS);
        assertThat(backend.changes).isEqualTo(KEYS + KEYS / 4);
    }

    @Test
    void theScanGivesUpAmongChangesOfOtherKeys() {
        long older = setAll("key", KEYS);
        setAll("key", 1);
        setAll("other", 10 * KEYS);
        setAll("key", KEYS);
        setAll("key", KEYS);

        assertThat(list(older, 0)).hasSize(KEYS).allMatch(kv -> kv.version() == 1);
        assertThat(backend.changes).isEqualTo(NextChanges.FIRST_ROWS + NextChanges.ROWS_PER_WALK);
    }

    @Test
    void keysThatHaveChangedOnceNeedNoScan() {
        long older = setAll("key", KEYS);
        setAll("key", KEYS);

        assertThat(list(older, 0)).hasSize(KEYS).allMatch(kv -> kv.version() == 1);
        assertThat(backend.changes).isZero();
    }

    @Test
    void aShortPageReadsOnlyItsOwnKeys() {
        long older = setAll("key", KEYS);
        setAll("key", KEYS);
        setAll("key", KEYS);

        assertThat(list(older, NextChanges.KEYS_MIN - 1)).hasSize(NextChanges.KEYS_MIN - 1);
        assertThat(backend.rows).isEqualTo(NextChanges.KEYS_MIN);
        assertThat(backend.changes).isZero();
    }

    @Test
    void aLongPageTakesSeveralBatches() {
        int keys = OlderScan.BATCH_KEYS_MAX + 1;
        long older = setAll("key", keys);
        setAll("key", keys);
        setAll("key", keys);

        assertThat(list(older, 0)).hasSize(keys).allMatch(kv -> kv.version() == 1);
        assertThat(backend.historyGets).as("one walk, for the last batch").isEqualTo(keys + 1);
    }

    private List<KeyValue> list(long revision, long limit) {
        backend.rows = 0;
        backend.changes = 0;
        backend.historyGets = 0;
        try (ReadView view = store.view()) {
            return view
                    .page(RANGE, RangeOptions.LATEST.at(revision).limitedTo(limit), Long.MAX_VALUE)
                    .keyValues();
        }
    }

    /** Puts {@code count} keys, and returns the revision. */
    private long setAll(String prefix, int count) {
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        for (int i = 0; i < count; i++) {
            txn.set(bytes(prefix + i), bytes("v"), 0);
        }
        txn.commit();
        batch.commit();
        return store.revision();
    }
}
