// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.KeyCounts.Section;
import io.jangada.mvcc.RangeOptions.Content;
import io.jangada.mvcc.backend.MemoryBackend;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KeyCountsTest {
    private static final RangeOptions COUNT = RangeOptions.LATEST.returning(Content.COUNT);

    /** The tasks of the background thread and of the apply loop. The test decides when they run. */
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final CountingBackend backend = new CountingBackend(new MemoryBackend());

    /* Surveys start and finish at random points between batches. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void countsAreExactWhateverIsWrittenMeanwhile(long seed) throws IOException {
        Random random = new Random(seed);
        NavigableSet<String> keys = new TreeSet<>();
        try (MvccStore store = MvccStore.open(backend)) {
            store.countKeys(tasks::add, tasks::add);
            for (int round = 0; round < 40; round++) {
                write(store, keys, random, 200);
                for (int i = random.nextInt(4); i > 0 && !tasks.isEmpty(); i--) {
                    tasks.remove().run();
                }
                if (random.nextInt(4) == 0) {
                    store.compactStep(1_000);
                }
                if (round == 25) {
                    restoreItself(store);
                }
                checkRanges(store, keys, random, seed);
            }
            runAll();
            checkRanges(store, keys, random, seed);
            assertThat(rowsToCount(store)).as("seed %d", seed)
                    .isLessThan(3 * KeyCounts.SECTION_ROWS);
        }
    }

    private void write(MvccStore store, NavigableSet<String> keys, Random random, int count) {
        ApplyBatch batch = store.beginBatch();
        NavigableSet<String> before = new TreeSet<>(keys);
        WriteTxn txn = batch.begin();
        for (int i = 0; i < count; i++) {
            String key = key(random);
            if (random.nextInt(50) == 0) {
                String end = key(random);
                txn.deleteRange(new KeyRange(bytes(key), bytes(end)));
                if (key.compareTo(end) < 0) {
                    keys.subSet(key, end).clear();
                }
            } else {
                txn.put(bytes(key), ByteString.EMPTY, 0);
                keys.add(key);
            }
        }
        assertThat(txn.range(KeyRange.ALL, COUNT).count()).isEqualTo(keys.size());
        if (random.nextInt(10) == 0) {
            txn.rollback();
            keys.clear();
            keys.addAll(before);
        } else {
            txn.commit();
        }
        if (random.nextInt(8) == 0 && batch.revision() > batch.compactRevision()) {
            batch.compact(batch.revision());
        }
        batch.commit();
    }

    private static void restoreItself(MvccStore store) throws IOException {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        try (ReadView view = store.view()) {
            view.writeTo(state);
        }
        store.restore(new ByteArrayInputStream(state.toByteArray()));
    }

    private static void checkRanges(MvccStore store, NavigableSet<String> keys, Random random,
            long seed) {
        try (ReadView view = store.view()) {
            assertThat(view.range(KeyRange.ALL, COUNT).count()).as("seed %d", seed)
                    .isEqualTo(keys.size());
            for (int i = 0; i < 5; i++) {
                String from = key(random);
                String to = key(random);
                List<String> expected = from.compareTo(to) < 0
                        ? List.copyOf(keys.subSet(from, to))
                        : List.of();
                RangeResult found = view.range(new KeyRange(bytes(from), bytes(to)),
                        RangeOptions.LATEST.limitedTo(3));
                assertThat(found.count()).as("seed %d", seed).isEqualTo(expected.size());
                assertThat(found.keyValues()).as("seed %d", seed)
                        .extracting(kv -> kv.key().toStringUtf8())
                        .isEqualTo(expected.subList(0, Math.min(3, expected.size())));
            }
        }
    }

    @Test
    void aLargeRangeIsCountedByAFewOfItsRows() {
        try (MvccStore store = MvccStore.open(backend)) {
            put(store, 0, 6_000);
            assertThat(rowsToCount(store)).isEqualTo(6_000);
            store.countKeys(tasks::add, tasks::add);
            runAll();
            assertThat(rowsToCount(store)).isLessThan(2 * KeyCounts.SECTION_ROWS);
            put(store, 6_000, 9_000);
            runAll();
            assertThat(rowsToCount(store)).isLessThan(2 * KeyCounts.SECTION_ROWS);
        }
    }

    @Test
    void theEndsOfARangeAreReadAgainOnlyAfterACreationOrADeletion() {
        try (MvccStore store = MvccStore.open(backend)) {
            put(store, 0, 1_500);
            store.countKeys(tasks::add, tasks::add);
            runAll();
            KeyRange range = new KeyRange(key(10), key(1_010));
            assertThat(count(store, range)).isEqualTo(1_000);

            put(store, 5, 15);
            backend.rows = 0;
            assertThat(count(store, range)).isEqualTo(1_000);
            assertThat(backend.rows).isZero();

            delete(store, key(11));
            assertThat(count(store, range)).isEqualTo(999);
            put(store, 11, 12);
            assertThat(count(store, range)).isEqualTo(1_000);
        }
    }

    @Test
    void sectionsWithoutACountAreAlwaysRead() {
        try (MvccStore store = MvccStore.open(backend)) {
            KeyRange range = new KeyRange(key(10), key(30));
            put(store, 0, 20);
            assertThat(count(store, range)).isEqualTo(10);
            put(store, 20, 25);
            assertThat(count(store, range)).isEqualTo(15);
        }
    }

    @Test
    void fewAndShortEndsAreRemembered() {
        var counts = new PartCounts();
        for (int i = 0; i <= PartCounts.PARTS_MAX; i++) {
            counts.remember(key(i), ByteString.EMPTY, i);
        }
        ByteString longKey = ByteString.copyFrom(new byte[PartCounts.KEY_BYTES_MAX + 1]);
        counts.remember(longKey, ByteString.EMPTY, 1);

        assertThat(counts.find(key(0), ByteString.EMPTY)).isEmpty();
        assertThat(counts.find(longKey, ByteString.EMPTY)).isEmpty();
        assertThat(counts.find(key(PartCounts.PARTS_MAX), ByteString.EMPTY))
                .hasValue(PartCounts.PARTS_MAX);
    }

    @Test
    void readsDoNotWalkOverManyDeletedKeys() {
        try (MvccStore store = MvccStore.open(backend)) {
            store.countKeys(tasks::add, tasks::add);
            put(store, 0, 6_000);
            runAll();
            ApplyBatch batch = store.beginBatch();
            WriteTxn txn = batch.begin();
            txn.deleteRange(new KeyRange(key(0), key(5_999)));
            txn.commit();
            batch.commit();

            long before = backend.rows;
            try (ReadView view = store.view()) {
                assertThat(view.page(KeyRange.ALL, RangeOptions.LATEST, 1).keyValues())
                        .extracting(KeyValue::key).containsExactly(key(5_999));
            }
            assertThat(backend.rows - before).isLessThan(2 * KeyCounts.SECTION_ROWS);
        }
    }

    /** The first survey counts a part of the table, and leaves the rest as an uncounted section. */
    @Tag("slow")
    @Test
    void aSurveyReadsALimitedNumberOfRows() {
        try (MvccStore store = MvccStore.open(backend)) {
            put(store, 0, 3 * KeySurvey.ROWS_MAX);
            store.countKeys(tasks::add, tasks::add);
            long before = backend.rows;
            tasks.remove().run();
            assertThat(backend.rows - before)
                    .isBetween((long) KeySurvey.ROWS_MAX,
                            (long) KeySurvey.ROWS_MAX + KeyCounts.SECTION_ROWS);
            tasks.remove().run();
            assertThat(tasks).as("the next survey").hasSize(1);
            assertThat(rowsToCount(store)).isBetween(2L * KeySurvey.ROWS_MAX - 1_000,
                    2L * KeySurvey.ROWS_MAX + 1_000);
        }
    }

    @Tag("slow")
    @Test
    void aSurveyDuringWhichTooMuchChangesIsMadeAgain() {
        try (MvccStore store = MvccStore.open(backend)) {
            store.countKeys(tasks::add, tasks::add);
            put(store, 0, KeySurvey.CHANGES_MAX + 1);
            tasks.remove().run();
            tasks.remove().run();
            assertThat(rowsToCount(store)).isEqualTo(KeySurvey.CHANGES_MAX + 1);
            runAll();
            assertThat(rowsToCount(store)).isLessThan(2 * KeyCounts.SECTION_ROWS);
        }
    }

    /**
     * The start keys of sections stay in memory, so a survey does not split between keys with a
     * long common prefix.
     */
    @Tag("slow")
    @Test
    void longKeysThatAreAlikeAreNotToldApart() {
        String prefix = "x".repeat(1_000);
        try (MvccStore store = MvccStore.open(backend)) {
            ApplyBatch batch = store.beginBatch();
            WriteTxn txn = batch.begin();
            for (int i = 0; i < 2_000; i++) {
                txn.put(bytes(prefix + i), ByteString.EMPTY, 0);
            }
            txn.commit();
            batch.commit();
            store.countKeys(tasks::add, tasks::add);
            runSome(10);
            assertThat(tasks).as("surveys that cannot cut it either").isEmpty();
            assertThat(rowsToCount(store)).isZero();
            try (ReadView view = store.view()) {
                assertThat(view.range(KeyRange.prefix(bytes(prefix + "1")), COUNT).count())
                        .isEqualTo(1_111);
            }
        }
    }

    @Test
    void sectionsAreJoinedWhenThereAreTooMany() {
        List<Section> sections = new ArrayList<>();
        for (int i = 0; i < 3 * KeyCounts.SECTIONS_MAX; i++) {
            sections.add(new Section(i == 0 ? ByteString.EMPTY : key(i), i % 2 == 0 ? 400 : 0,
                    400));
        }
        KeyCounts counts = KeyCounts.UNKNOWN.with(sections);
        assertThat(counts.sections()).isBetween(1_000, KeyCounts.SECTIONS_MAX);
        assertThat(counts.sectionRows()).isGreaterThan(KeyCounts.SECTION_ROWS);
        assertThat(counts.wantsSurvey()).isFalse();
        assertThat(counts.count(new MemoryBackend().snapshot(), ByteString.EMPTY,
                ByteString.EMPTY)).isEqualTo(200L * 3 * KeyCounts.SECTIONS_MAX);
    }

    /**
     * Otherwise, splitting one section of a large table would trigger new surveys of all the
     * others.
     */
    @Test
    void longSectionsStayAsTheyAreWhenOneIsCut() {
        List<Section> sections = new ArrayList<>();
        for (int i = 0; i <= KeyCounts.SECTIONS_MAX; i++) {
            sections.add(new Section(i == 0 ? ByteString.EMPTY : key(2 * i), 2_000, 2_000));
        }
        KeyCounts counts = KeyCounts.UNKNOWN.with(sections);
        assertThat(counts.wantsSurvey()).isFalse();
        KeyCounts cut = counts.with(List.of(new Section(ByteString.EMPTY, 1_000, 1_000),
                new Section(key(1), 1_000, 1_000)));
        assertThat(cut.wantsSurvey()).isFalse();
        assertThat(cut.sectionRows()).isEqualTo(counts.sectionRows());
    }

    @Test
    void sectionsGrowWithTheTable() {
        List<Section> sections = new ArrayList<>();
        for (int i = 0; i < KeyCounts.SECTIONS_MAX / 2; i++) {
            sections.add(new Section(i == 0 ? ByteString.EMPTY : key(i), 5_000, 5_000,
                    KeyCounts.SECTION_ROWS));
        }
        assertThat(KeyCounts.UNKNOWN.with(sections).wantsSurvey()).isFalse();
        sections.set(1, new Section(key(1), 11_000, 11_000, KeyCounts.SECTION_ROWS));
        assertThat(KeyCounts.UNKNOWN.with(sections).wantingFrom()).isEqualTo(key(1));
    }

    private void runAll() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private void runSome(int most) {
        for (int i = 0; i < most && !tasks.isEmpty(); i++) {
            tasks.remove().run();
        }
    }

    private static void put(MvccStore store, int from, int to) {
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        for (int i = from; i < to; i++) {
            txn.put(key(i), ByteString.EMPTY, 0);
        }
        txn.commit();
        batch.commit();
    }

    private static void delete(MvccStore store, ByteString key) {
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        txn.deleteRange(KeyRange.single(key));
        txn.commit();
        batch.commit();
    }

    private static long count(MvccStore store, KeyRange range) {
        try (ReadView view = store.view()) {
            return view.range(range, COUNT).count();
        }
    }

    /** Returns the number of rows that the store reads to count all keys. */
    private long rowsToCount(MvccStore store) {
        long before = backend.rows;
        try (ReadView view = store.view()) {
            var _ = view.range(
                    new KeyRange(ByteString.EMPTY, ByteString.copyFrom(new byte[1])),
                    COUNT);
        }
        return backend.rows - before;
    }

    private static String key(Random random) {
        return String.format(Locale.ROOT, "/registry/%04x", random.nextInt(1 << 13));
    }

    private static ByteString key(int number) {
        return bytes(String.format(Locale.ROOT, "/registry/%06d", number));
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
