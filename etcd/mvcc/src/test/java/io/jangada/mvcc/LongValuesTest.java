// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import static io.jangada.mvcc.StoreContract.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.RangeOptions.Content;
import io.jangada.mvcc.backend.BackendSnapshot;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.mvcc.backend.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Values that only HISTORY has: who reads them, and how their rows live beside those of earlier releases. */
final class LongValuesTest {
    private static final int KEYS = 50;
    private static final RangeOptions ONLY_FIRST_VALUE = new RangeOptions(0, 0,
            Content.KEYS_AND_VALUES, kv -> kv.key().equals(key(1)));

    private final CountingBackend backend = new CountingBackend(new MemoryBackend());
    private final MvccStore store = MvccStore.open(backend, 0);
    private final ManualLoop loop = new ManualLoop();
    private final List<Event> events = new ArrayList<>();

    enum EarlierRow {
        WHOLE, WITHOUT_NUMBERS, WITHOUT_CRC
    }

    @Test
    void writesCountsSizesAndKeysReadNoValue() {
        setAll(store, "a");
        setAll(store, "b");
        long older = store.revision();
        StoreContract.put(store, "other", "short");
        try (ReadView view = store.view()) {
            for (KeyRange range : List.of(KeyRange.prefix(bytes("key")), KeyRange.single(key(0)))) {
                for (RangeOptions at : List.of(RangeOptions.LATEST,
                        RangeOptions.LATEST.at(older))) {
                    assertThat(view.range(range, at.returning(Content.KEYS)).keyValues())
                            .isNotEmpty().allMatch(kv -> kv.version() == 2);
                    assertThat(view.range(range, at.returning(Content.COUNT)).count()).isPositive();
                    assertThat(view.measure(range, at, Long.MAX_VALUE).bytes())
                            .isGreaterThan(value("b").size());
                }
            }
        }
        assertThat(backend.historyGets).isZero();
        assertThat(store.get(key(0)).map(KeyValue::value)).contains(value("b"));
        assertThat(backend.historyGets).isOne();
    }

    @Test
    void filterReadsOnlyTheValuesThatPassItAndItsPageEndsAtTheSameKey() {
        try (MvccStore uncached = MvccStore.open(backend, 0); ReadView view = filled(uncached)) {
            RangePage filtered = view.page(KeyRange.ALL, ONLY_FIRST_VALUE, 50_000);

            assertThat(backend.historyGets).isOne();
            assertThat(filtered.keyValues()).filteredOn(kv -> kv.value().equals(value("a")))
                    .extracting(KeyValue::key).containsExactly(key(1));
            assertThat(view.page(KeyRange.ALL, RangeOptions.LATEST, 50_000).keyValues())
                    .hasSameSizeAs(filtered.keyValues());
        }
    }

    @Test
    void cacheKeepsAFilteredListWithAllItsValues() {
        try (MvccStore cached = MvccStore.open(backend, 1 << 20); ReadView view = filled(cached)) {
            var _ = view.page(KeyRange.ALL, ONLY_FIRST_VALUE, 50_000);
            backend.historyGets = 0;

            assertThat(view.page(KeyRange.ALL, RangeOptions.LATEST, 50_000).keyValues())
                    .hasSizeGreaterThan(1).allMatch(kv -> kv.value().equals(value("a")));
            assertThat(backend.historyGets).isZero();
        }
    }

    private static ReadView filled(MvccStore empty) {
        setAll(empty, "a");
        return empty.view();
    }

    @Test
    void hashesLookUpNoKeyAndNoValue() {
        setAll(store, "a");
        setAll(store, "b");
        StoreContract.compact(store, store.revision());
        setAll(store, "c");
        backend.gets = 0;
        try (ReadView view = store.view()) {
            assertThat(view.hashKv(view.compactRevision()).hash())
                    .isNotEqualTo(view.stateHash() >>> Integer.SIZE);
        }
        assertThat(backend.gets).as("reads of META").isEqualTo(4);
    }

    @ParameterizedTest
    @EnumSource
    void rowsOfEarlierReleasesGiveTheSameReadsHashesAndQuota(EarlierRow shape) {
        try (MvccStore today = MvccStore.open(new MemoryBackend())) {
            setAll(today, "a");
            setAll(store, "a");
            rewriteEveryOtherRow(row -> earlier(row, shape));
            assertThat(StoredRows.all(store)).isNotEqualTo(StoredRows.all(today));
            assertThat(figures(store)).isEqualTo(figures(today));

            for (MvccStore each : List.of(today, store)) {
                setAll(each, "b");
                StoreContract.compact(each, each.revision());
                assertThat(each.compactStep(1_000)).isFalse();
            }
            assertThat(figures(store)).isEqualTo(figures(today));
        }
    }

    @Test
    void stateHashSeesWrongNumbersInAShortRow() {
        setAll(store, "a");
        Object before = figures(store).get(0);
        rewriteEveryOtherRow(row -> {
            byte[] otherLease = row.toByteArray();
            otherLease[row.size() - Integer.BYTES - 1] = 1;
            return ByteString.copyFrom(otherLease);
        });
        assertThat(figures(store).get(0)).isNotEqualTo(before);
    }

    @Test
    void hubReadsOnlyThePreviousValuesThatAWatcherWants() {
        setAll(store, "a");
        WatchHub hub = WatchHub.attach(store, loop, WatchLimits.DEFAULT);
        watch(hub, WatchRequest.of(KeyRange.ALL), new ArrayList<>());
        watch(hub, withPrevious(KeyRange.single(key(1))), events);
        setAll(store, "b");
        loop.runAll();
        assertThat(previousValues()).containsExactly(value("a"));
        assertThat(backend.historyGets).isOne();
        assertThat(backend.changes).as("rows read to catch up").isZero();
    }

    @Test
    void previousValuesBeyondTheMailboxLimitComeLater() {
        setAll(store, "a");
        WatchHub hub = WatchHub.attach(store, loop,
                new WatchLimits(new HistoryLimits(10, 5_000), 1, 1_000, 10_000, 1_000, 1 << 20));
        watch(hub, withPrevious(KeyRange.ALL), events);
        setAll(store, "");
        loop.runOne();
        assertThat(events).hasSize(5);
        loop.runAll();
        assertThat(previousValues()).hasSize(KEYS).containsOnly(value("a"));
    }

    @Test
    void failedReadOfAPreviousValueLosesNoEvent() {
        setAll(store, "a");
        watch(WatchHub.attach(store, loop, WatchLimits.DEFAULT), withPrevious(KeyRange.ALL),
                events);
        setAll(store, "b");
        backend.hidesHistory = true;
        assertThatThrownBy(loop::runOne).isInstanceOf(CorruptStoreException.class);
        backend.hidesHistory = false;
        loop.runAll();
        assertThat(previousValues()).hasSize(KEYS).containsOnly(value("a"));
    }

    private List<ByteString> previousValues() {
        return events.stream().map(event -> event.previous().orElseThrow().value()).toList();
    }

    private static WatchRequest withPrevious(KeyRange range) {
        return new WatchRequest(range, 0, Set.of(), true);
    }

    private static void watch(WatchHub hub, WatchRequest request, List<Event> into) {
        hub.register(request, new WatchListener() {
            @Override
            public boolean offer(WatchBatch batch) {
                return into.addAll(batch.events());
            }

            @Override
            public void compacted(long compactRevision) {
                throw new AssertionError("compacted at " + compactRevision);
            }
        });
    }

    private ByteString earlier(ByteString row, EarlierRow shape) {
        Link link = Version.link(row);
        try (BackendSnapshot state = backend.snapshot()) {
            return switch (shape) {
                case WHOLE -> state.get(Table.HISTORY, link.id().row()).orElseThrow();
                case WITHOUT_NUMBERS ->
                    row.substring(0, Version.linkBytes(link) + 1 + Integer.BYTES);
                case WITHOUT_CRC -> row.substring(0, row.size() - Integer.BYTES);
            };
        }
    }

    private void rewriteEveryOtherRow(UnaryOperator<ByteString> change) {
        Batch rows = new Batch();
        try (BackendSnapshot state = backend.snapshot()) {
            for (int i = 0; i < KEYS; i += 2) {
                rows.put(Table.CURRENT, key(i),
                        change.apply(state.get(Table.CURRENT, key(i)).orElseThrow()));
            }
        }
        backend.write(rows);
        store.compactStep(1); // Makes the rows visible.
    }

    private static List<Object> figures(MvccStore of) {
        try (ReadView view = of.view()) {
            return List.of(view.stateHash(), of.dbSizeInUseBytes(),
                    view.range(KeyRange.ALL, RangeOptions.LATEST),
                    view.range(KeyRange.ALL, RangeOptions.LATEST.returning(Content.KEYS)),
                    view.measure(KeyRange.ALL, RangeOptions.LATEST, 10_000));
        }
    }

    private static void setAll(MvccStore in, String letter) {
        ApplyBatch batch = in.beginBatch();
        for (int i = 0; i < KEYS; i++) {
            WriteTxn txn = batch.begin();
            txn.set(key(i), value(letter), 0);
            txn.commit();
        }
        batch.commit();
    }

    private static ByteString key(int number) {
        return bytes("key" + number);
    }

    private static ByteString value(String letter) {
        return bytes(letter.repeat(2_048));
    }
}
