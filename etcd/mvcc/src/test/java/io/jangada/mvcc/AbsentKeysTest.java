// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.MemoryBackend;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The filter spares look-ups, and never hides a row. */
final class AbsentKeysTest {
    private static final int ENOUGH = 2 * AbsentKeys.VAIN_LOOK_UPS_MIN;

    /** The tasks of the background thread and of the apply loop. */
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final CountingBackend backend = new CountingBackend(new MemoryBackend());
    /** Its cache holds few rows, and its filter has at most 16 KiB. */
    private final MvccStore store = MvccStore.open(backend, 32 << 10);

    AbsentKeysTest() {
        store.countKeys(tasks::add, tasks::add);
        runAll();
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void growingStoreLooksUpFewOfItsNewKeys() {
        grow(0, 12_000);
        assertThat(backend.gets).isLessThan(1_000);
    }

    @Test
    void keysThatComeDuringTheScanAreFound() {
        put(0, ENOUGH);
        assertThat(put(0, 4 * ENOUGH)).as("the filter is still empty").isEqualTo(ENOUGH);
        runAll();
        assertThat(put(0, 5 * ENOUGH)).isEqualTo(4 * ENOUGH);
    }

    @Test
    void restoredKeysAreFound() throws IOException {
        var state = new ByteArrayOutputStream();
        try (MvccStore other = MvccStore.open(new MemoryBackend())) {
            put(other, 10_000, 10_100);
            try (ReadView view = other.view()) {
                view.writeTo(state);
            }
        }
        grow(0, ENOUGH);
        store.restore(new ByteArrayInputStream(state.toByteArray()));
        assertThat(put(10_000, 10_100)).isEqualTo(100);
    }

    @Tag("slow")
    @Test
    void filterThatDeletedKeysHaveFilledIsReplaced() {
        for (int from = 0; from < 30_000; from += 1_000) {
            grow(from, from + 1_000);
            ApplyBatch batch = store.beginBatch();
            WriteTxn txn = batch.begin();
            txn.deleteRange(KeyRange.ALL);
            batch.compact(txn.commit());
            batch.commit();
            store.compactStep(10_000);
        }
        long before = backend.gets;
        grow(30_000, 31_000);
        assertThat(backend.gets - before).isLessThan(300);
    }

    @Tag("slow")
    @Test
    void storeWithTooManyKeysForItsFilterIsNotScanned() {
        put(0, 25_000);
        runAll();
        long before = backend.rows;
        grow(25_000, 28_000);
        assertThat(backend.rows - before).isLessThan(25_000);
    }

    @Test
    void closingEndsTheScan() {
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        LongStream.range(0, ENOUGH).forEach(key -> assertThat(txn.get(Rows.number(key))).isEmpty());
        txn.put(Rows.number(0), ByteString.EMPTY, 0);
        txn.commit();
        batch.commit();
        assertThat(tasks).hasSize(1);
        store.close();
        runAll();
        assertThat(backend.rows).isZero();
    }

    /* The other store of the run has no filter. Tombstones, rollbacks and compactions must leave both with the same rows. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void storeWithAFilterAgreesWithTheModel(long seed) {
        try (MvccStore other = MvccStore.open(new MemoryBackend())) {
            RandomRun run = new RandomRun(seed, store, other, 5);
            for (int i = 1; i <= 400; i++) {
                run.batch();
                if (i % 10 == 0) {
                    runAll();
                    run.check();
                }
            }
        }
        long before = backend.gets;
        put(0, 100);
        assertThat(backend.gets - before).as("seed %d has built a filter", seed).isLessThan(10);
    }

    private void grow(int from, int to) {
        for (int first = from; first < to; first += 100) {
            assertThat(put(first, first + 100)).isZero();
            runAll();
        }
    }

    private int put(int from, int to) {
        return put(store, from, to);
    }

    /** Puts keys that are binary counters. Returns how many of them existed. */
    private static int put(MvccStore into, int from, int to) {
        ApplyBatch batch = into.beginBatch();
        WriteTxn txn = batch.begin();
        int existed = 0;
        for (int key = from; key < to; key++) {
            existed += txn.put(Rows.number(key), ByteString.EMPTY, 0).isPresent() ? 1 : 0;
        }
        txn.commit();
        batch.commit();
        return existed;
    }

    private void runAll() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }
}
