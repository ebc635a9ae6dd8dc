// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.RangeOptions.Content;
import io.jangada.mvcc.backend.BackendSnapshot;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.mvcc.backend.Table;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class StoredCountsTest {
    private static final int KEYS = (StoredCounts.SECTIONS_MIN + 1) * KeyCounts.SECTION_ROWS;
    private static final ByteString LARGE = ByteString.copyFrom(new byte[1 << 20]);
    private static final RangeOptions COUNT = RangeOptions.LATEST.returning(Content.COUNT);

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private MvccStore store = MvccStore.open(new MemoryBackend());

    @AfterEach
    void close() {
        store.close();
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aReopenedStoreKnowsItsExactCountsWithoutASurvey(long seed) {
        Random random = new Random(seed);
        NavigableSet<Integer> keys = new TreeSet<>();
        fill(KEYS);
        for (int i = 0; i < KEYS; i++) {
            keys.add(i);
        }
        for (int round = 0; round < 10; round++) {
            for (int batch = random.nextInt(8); batch > 0; batch--) {
                changeAtRandom(keys, random);
            }
            reopen(_ -> {});

            assertThat(store.keys()).as("seed %d", seed).hasValue(keys.size());
            int from = random.nextInt(KEYS);
            try (ReadView view = store.view()) {
                assertThat(view.range(new KeyRange(key(from), key(from + KEYS)), COUNT).count())
                        .as("seed %d", seed).isEqualTo(keys.subSet(from, from + KEYS).size());
            }
        }
    }

    private void changeAtRandom(NavigableSet<Integer> keys, Random random) {
        int put = random.nextInt(2 * KEYS);
        int deleted = random.nextInt(KEYS);
        write(txn -> txn.put(key(put), random.nextBoolean() ? LARGE : ByteString.EMPTY, 0));
        keys.add(put);
        write(txn -> txn.deleteRange(new KeyRange(key(deleted), key(deleted + 20))));
        keys.subSet(deleted, deleted + 20).clear();
        if (random.nextInt(6) == 0) {
            compact();
        }
    }

    @Test
    void aStoreThatReceivesTheStateKnowsItsCounts() throws IOException {
        fill(KEYS);
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        try (ReadView view = store.view()) {
            view.writeTo(state);
        }
        try (MvccStore other = MvccStore.open(new MemoryBackend())) {
            other.restore(new ByteArrayInputStream(state.toByteArray()));
            assertThat(other.keys()).hasValue(KEYS);
        }
    }

    @Test
    void aSmallStoreStoresNoCounts() {
        fill(KEYS / 2);
        assertThat(row()).isEmpty();
    }

    @Test
    void mostBatchesLeaveTheRowAsItIs() {
        fill(KEYS);
        Optional<ByteString> before = row();
        write(txn -> txn.put(key(KEYS), ByteString.EMPTY, 0));
        assertThat(row()).isPresent().isEqualTo(before);
    }

    /** An earlier program version compacts the history, and does not renew the row. */
    @Test
    void aRowFromBeforeACompactionIsNotUsed() {
        fill(KEYS);
        ByteString old = row().orElseThrow();
        write(txn -> txn.put(key(KEYS), ByteString.EMPTY, 0));
        write(txn -> txn.put(key(KEYS), ByteString.EMPTY, 0));
        compact();

        reopen(rows -> rows.put(Table.META, Rows.KEY_COUNTS, old));
        assertCountsAgain(KEYS + 1);
    }

    @Test
    void aRowBeforeALongHistoryIsNotUsed() {
        fill(KEYS);
        ByteString old = row().orElseThrow();
        for (int i = 0; i < 6; i++) {
            ByteString key = key(KEYS + i);
            write(txn -> txn.put(key, LARGE, 0));
        }

        reopen(rows -> rows.put(Table.META, Rows.KEY_COUNTS, old));
        assertCountsAgain(KEYS + 6);
    }

    @Test
    void aMalformedRowIsNotUsed() {
        fill(KEYS);
        ByteString whole = row().orElseThrow();

        reopen(rows -> rows.put(Table.META, Rows.KEY_COUNTS, whole.substring(0, whole.size() - 1)));
        assertCountsAgain(KEYS);
    }

    private void assertCountsAgain(long keys) {
        assertThat(store.keys()).isEmpty();
        survey();
        assertThat(store.keys()).hasValue(keys);
    }

    /** Puts keys, counts them, and writes one more batch, which may store the counts. */
    private void fill(int keys) {
        write(txn -> {
            for (int i = 0; i < keys; i++) {
                txn.put(key(i), ByteString.EMPTY, 0);
            }
        });
        survey();
        write(txn -> txn.put(key(0), ByteString.EMPTY, 0));
    }

    private void survey() {
        store.countKeys(tasks::add, tasks::add);
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private void write(Consumer<WriteTxn> changes) {
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        changes.accept(txn);
        txn.commit();
        batch.commit();
    }

    private void compact() {
        ApplyBatch batch = store.beginBatch();
        batch.compact(batch.revision());
        batch.commit();
        assertThat(store.compactStep(Integer.MAX_VALUE)).isFalse();
    }

    private Optional<ByteString> row() {
        try (BackendSnapshot state = store.backendSnapshot()) {
            return state.get(Table.META, Rows.KEY_COUNTS);
        }
    }

    /** Opens a copy of the rows, as after a crash. {@code edit} changes them before. */
    private void reopen(Consumer<Batch> edit) {
        Batch copy = new Batch();
        try (BackendSnapshot state = store.backendSnapshot()) {
            for (Table table : Table.ALL) {
                try (Cursor rows = state.cursor(table, ByteString.EMPTY, ByteString.EMPTY)) {
                    for (; rows.isValid(); rows.next()) {
                        copy.put(table, rows.key(), rows.value());
                    }
                }
            }
        }
        edit.accept(copy);
        store.close();
        tasks.clear();
        MemoryBackend backend = new MemoryBackend();
        backend.write(copy);
        store = MvccStore.open(backend);
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8(String.format(Locale.ROOT, "/registry/%06d", number));
    }
}
