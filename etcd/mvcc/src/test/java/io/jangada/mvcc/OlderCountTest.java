// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.RangeOptions.Content;
import io.jangada.mvcc.backend.MemoryBackend;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OlderCountTest {
    private static final int KEYS = 80 * KeyCounts.SECTION_ROWS;
    private static final KeyRange ALL_KEYS = new KeyRange(key(0), key(2 * KEYS));

    private final CountingBackend backend = new CountingBackend(new MemoryBackend());
    private final MvccStore store = MvccStore.open(backend);

    @BeforeEach
    void fillAndCount() {
        put(0, KEYS, ByteString.EMPTY);
        Queue<Runnable> tasks = new ArrayDeque<>();
        store.countKeys(tasks::add, tasks::add);
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @AfterEach
    void close() {
        store.close();
    }

    /** The keys that change are close together, so most are deleted and created several times. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void countsAreExactAtEveryReadableRevision(long seed) {
        Random random = new Random(seed);
        BitSet keys = new BitSet();
        keys.set(0, KEYS);
        NavigableMap<Long, BitSet> revisions = new TreeMap<>();
        for (int round = 0; round < 40; round++) {
            revisions.put(store.revision(), (BitSet) keys.clone());
            ApplyBatch batch = store.beginBatch();
            if (round % 10 == 9) {
                batch.compact(store.revision() - 2);
                revisions.headMap(store.revision() - 2).clear();
            }
            WriteTxn txn = batch.begin();
            for (int i = 0; i < 20; i++) {
                changeAtRandom(txn, keys, random);
            }
            int from = random.nextInt(60);
            int to = KEYS - random.nextInt(KEYS / 2);
            revisions.forEach((at, then) -> assertThat(
                    txn.range(new KeyRange(key(from), key(to)), countAt(at)).count())
                    .as("seed %d, revision %d", seed, at)
                    .isEqualTo(then.get(from, to).cardinality()));
            txn.commit();
            batch.commit();
            store.compactStep(KEYS / 4);
        }
    }

    private static void changeAtRandom(WriteTxn txn, BitSet keys, Random random) {
        int key = random.nextInt(60);
        keys.set(key, random.nextBoolean());
        if (keys.get(key)) {
            txn.put(key(key), ByteString.EMPTY, 0);
        } else {
            txn.deleteRange(KeyRange.single(key(key)));
        }
    }

    @Test
    void afterAFewChangesALargeRangeIsCountedByAFewOfItsRows() {
        long at = store.revision();
        put(KEYS - 50, KEYS + 50, ByteString.EMPTY);

        long before = backend.rows + backend.changes;
        assertThat(count(at)).isEqualTo(KEYS);
        assertThat(backend.rows + backend.changes - before)
                .isLessThan(200 + 3 * KeyCounts.SECTION_ROWS);
    }

    @Test
    void aHistoryThatIsLongerThanTheRangeIsNotReadToItsEnd() {
        long at = store.revision();
        put(KEYS, KEYS + 100, ByteString.copyFrom(new byte[1 << 17]));

        long before = backend.changes;
        assertThat(count(at)).isEqualTo(KEYS);
        assertThat(backend.changes - before).isLessThan(50);
    }

    private long count(long at) {
        try (ReadView view = store.view()) {
            return view.range(ALL_KEYS, countAt(at)).count();
        }
    }

    private static RangeOptions countAt(long revision) {
        return new RangeOptions(revision, 0, Content.COUNT);
    }

    private void put(int from, int to, ByteString value) {
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        for (int i = from; i < to; i++) {
            txn.put(key(i), value, 0);
        }
        txn.commit();
        batch.commit();
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8(String.format(Locale.ROOT, "/registry/%06d", number));
    }
}
