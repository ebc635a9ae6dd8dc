// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import static io.jangada.mvcc.StoreContract.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.BackendSnapshot;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.mvcc.backend.Table;
import io.jangada.mvcc.internal.KeySpace;
import io.jangada.mvcc.internal.KeySpaces;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The live bytes across restarts, snapshots and earlier program versions. {@link RandomRun} checks them while a store runs. */
final class LiveBytesTest {
    private final ManualLoop background = new ManualLoop();
    private final ManualLoop applyLoop = new ManualLoop();
    private MemoryBackend rows = new MemoryBackend();
    private CountingBackend reads = new CountingBackend(rows);
    private MvccStore store = MvccStore.open(reads);

    @Test
    void sizeInUseFallsWithACompactionAndTheWholeSizeWithADefragmentation() {
        fill(100, 10_000);
        long fullBytes = store.dbSizeInUseBytes();
        assertThat(fullBytes).isBetween(1_000_000L, 1_030_000L).isEqualTo(store.dbSizeBytes());

        write(txn -> txn.deleteRange(KeyRange.ALL));
        fill(10, 10_000);
        compact();
        finishCompaction();
        assertThat(store.dbSizeInUseBytes()).isBetween(100_000L, 120_000L);
        assertThat(store.dbSizeBytes()).isGreaterThan(fullBytes);

        store.defragment();
        assertThat(store.dbSizeBytes()).isEqualTo(store.dbSizeInUseBytes());
    }

    @Test
    void aReopenedStoreKnowsItsBytesAndReadsNoHistory() {
        fill(20, 100);
        compact();
        finishCompaction();
        write(txn -> txn.grantLease(1, 60));
        reopen();
        assertThat(store.hasCountedBytes()).isTrue();
        long storedBytes = store.dbSizeInUseBytes();
        count();
        assertThat(reads.changes).isZero();
        assertThat(storedBytes).isEqualTo(StoredRows.liveBytes(store));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void crashesAndSnapshotsAtAnyStepLeaveTheBytesExact(long seed) throws IOException {
        Random random = new Random(seed);
        for (int i = 0; i < 600; i++) {
            switch (random.nextInt(12)) {
                case 0 -> compact();
                case 1, 2, 3 ->
                    store.compactStep(1 + random.nextInt(random.nextBoolean() ? 6 : 60));
                case 4 -> reopen();
                case 5 -> store.restore(state());
                case 6 -> count();
                default -> write(txn -> changeAtRandom(txn, random));
            }
            assertThat(store.dbSizeInUseBytes()).as("seed %d, step %d", seed, i)
                    .isEqualTo(StoredRows.liveBytes(store));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void keysAddUpToTheLiveBytesAndPredictACompaction(long seed) {
        Random random = new Random(seed);
        write(txn -> txn.grantLease(1, 60));
        for (int round = 0; round < 40; round++) {
            fill(1, random.nextInt(2 * Version.REPEATED_BYTES_MAX));
            for (int i = random.nextInt(20); i > 0; i--) {
                write(txn -> changeAtRandom(txn, random));
            }
            List<KeySpace> keys = keySpaces(random);
            long bytes = store.dbSizeInUseBytes();
            assertThat(keys.stream().mapToLong(KeySpace::bytes).sum()).as("seed %d", seed)
                    .isEqualTo(bytes - Usage.EMPTY_BYTES - Usage.LEASE_BYTES);

            long keptBytes = bytes - keys.stream().mapToLong(KeySpace::compactableBytes).sum();
            compact();
            store.compactStep(1 + random.nextInt(10));
            assertThat(keySpaces(random).stream().mapToLong(KeySpace::bytes).sum())
                    .isLessThanOrEqualTo(
                            store.dbSizeInUseBytes() - Usage.EMPTY_BYTES - Usage.LEASE_BYTES);
            finishCompaction();
            assertThat(store.dbSizeInUseBytes()).as("seed %d", seed).isEqualTo(keptBytes);
        }
    }

    private List<KeySpace> keySpaces(Random random) {
        List<KeySpace> keys = new ArrayList<>();
        try (ReadView view = store.view()) {
            KeySpaces walk = view.keySpaces(ByteString.EMPTY);
            while (walk.step(random::nextBoolean, keys::add)) {
                assertThat(walk.inUseBytes()).isEqualTo(store.dbSizeInUseBytes());
            }
        }
        assertThat(keys).extracting(KeySpace::key).doesNotHaveDuplicates();
        return keys;
    }

    private static void changeAtRandom(WriteTxn txn, Random random) {
        for (int ops = random.nextInt(3); ops >= 0; ops--) {
            ByteString key = bytes("k" + random.nextInt(4));
            if (random.nextInt(3) == 0) {
                txn.deleteRange(KeyRange.single(key));
            } else {
                txn.put(key, ByteString.copyFrom(new byte[random.nextInt(300)]), 0);
            }
        }
    }

    @Test
    void anImportHasTheBytesOfItsSource() throws Exception {
        fill(20, 100);
        fill(20, 200);
        write(txn -> txn.deleteRange(KeyRange.single(bytes("k1"))));
        write(txn -> txn.grantLease(1, 60));
        List<Map.Entry<ByteString, ByteString>> changes = new ArrayList<>();
        try (ReadView view = store.view()) {
            view.history((revision, keyValue) -> changes.add(Map.entry(revision, keyValue)));
        }
        try (MvccStore other = MvccStore.open(new MemoryBackend())) {
            HistoryImport into = other.importHistory();
            for (var change : changes) {
                into.change(change.getKey(), change.getValue());
            }
            into.lease(new Lease(1, 60));
            into.finish(store.revision(), -1, -1);
            assertThat(other.hasCountedBytes()).isTrue();
            assertThat(other.dbSizeInUseBytes()).isEqualTo(store.dbSizeInUseBytes());
        }
    }

    @Test
    void theStoreOfAnEarlierVersionIsCountedWhileItChanges() {
        fill(20, 100);
        reopenWithRow(Rows.number(store.revision()));
        assertThat(reads.changes).isZero();
        assertThat(store.hasCountedBytes()).isFalse();

        store.countBytes(background, applyLoop);
        fill(30, 200);
        compact();
        store.compactStep(25);
        background.runAll();
        finishCompaction();
        applyLoop.runAll();
        assertExact();
        assertThat(store.dbSizeBytes()).isEqualTo(store.dbSizeInUseBytes());
        reopen();
        assertExact();
    }

    @Test
    void anEstimateStaysOneAfterARestart() {
        fill(20, 100);
        reopenWithRow(Rows.number(store.revision()));
        fill(1, 100);
        reopen();
        assertThat(store.hasCountedBytes()).isFalse();
        count();
        assertExact();
    }

    /* An earlier version leaves the row as it is while no key changes. */
    @ParameterizedTest
    @ValueSource(ints = {30, 1_000})
    void aCompactionByAnEarlierVersionIsNoticed(int rowsWalked) {
        fill(20, 100);
        fill(20, 100);
        ByteString before = row();
        compact();
        store.compactStep(rowsWalked);
        reopenWithRow(before);
        count();
        assertExact();
    }

    @Test
    void leasesOfAnEarlierVersionAreNoticed() {
        fill(1, 100);
        ByteString before = row();
        write(txn -> txn.grantLease(1, 60));
        reopenWithRow(before);
        count();
        assertExact();
    }

    @Test
    void aSnapshotOfAnEarlierVersionIsCountedAndReplacesTheRunningCount() throws IOException {
        fill(20, 100);
        reopenWithRow(Rows.number(store.revision()));
        ByteArrayInputStream snapshot = state();
        fill(50, 300);
        reopenWithRow(Rows.number(store.revision()));
        store.countBytes(background, applyLoop);
        background.runAll();

        store.restore(snapshot);
        background.runAll();
        applyLoop.runAll();
        assertExact();
    }

    @Test
    void aClosedStoreEndsItsCount() {
        fill(100, 100);
        reopenWithRow(Rows.number(store.revision()));
        store.countBytes(background, applyLoop);
        store.close();
        background.runAll();
        assertThat(reads.changes).isLessThan(2);
        assertThat(applyLoop.runOne()).isFalse();
    }

    @Test
    void aCompactionLooksUpOnlyTheRowsAtItsEnds() {
        fill(4 * ReplacedBytes.SPAN_CHANGES, 100);
        fill(4 * ReplacedBytes.SPAN_CHANGES, 200);
        long revision = store.revision();
        for (long target : new long[]{revision - ReplacedBytes.SPAN_CHANGES - 10, revision}) {
            ApplyBatch batch = store.beginBatch();
            batch.compact(target);
            batch.commit();
            long getsBefore = reads.gets;
            while (store.compactStep(ReplacedBytes.SPAN_CHANGES + 1)) {
                assertExact();
            }
            assertThat(reads.gets - getsBefore).isLessThan(ReplacedBytes.SPAN_CHANGES);
            assertExact();
        }
    }

    @Test
    void anAbortedBatchFreesNothing() {
        fill(1, 100);
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        txn.put(bytes("k0"), ByteString.EMPTY, 0);
        txn.commit();
        batch.abort();
        fill(2, 100);
        compact();
        store.compactStep(1_000);
        assertExact();
    }

    @Test
    void valuesThatADeletionHasNotReadAreFreedToo() {
        fill((int) (WriteTxn.EVENT_BYTES_MAX >> 20) + 3, 1 << 20);
        write(txn -> txn.deleteRange(KeyRange.ALL, RangeOptions.Content.COUNT, _ -> {}));
        compact();
        while (store.compactStep(1_000)) {
            assertExact();
        }
        assertExact();
    }

    @Test
    void onlyTheLatestSpansAreRemembered() {
        ReplacedBytes replaced = new ReplacedBytes();
        for (int revision = 1; revision <= ReplacedBytes.SPANS_MAX + 1; revision++) {
            replaced.add(revision, ReplacedBytes.SPAN_CHANGES, 100);
        }
        assertThat(replaced.take(1, 2, 1_000)).isNull();
        assertThat(replaced.take(2, 2, 1_000)).isNotNull();
    }

    @Test
    void aCompactionStepReadsALimitedAmountOfOldValues() {
        int valueBytes = Compactor.LOOKED_UP_BYTES_MAX / 2;
        fill(6, valueBytes);
        fill(1, valueBytes);
        compact();
        finishCompaction();
        write(txn -> txn.deleteRange(KeyRange.ALL));
        compact();
        reopen();

        long getsBefore = reads.gets;
        assertThat(store.compactStep(1_000)).isTrue();
        assertThat(reads.gets - getsBefore).isLessThanOrEqualTo(3);
        finishCompaction();
        count();
        assertExact();
    }

    private void assertExact() {
        assertThat(store.hasCountedBytes()).isTrue();
        assertThat(store.dbSizeInUseBytes()).isEqualTo(StoredRows.liveBytes(store));
    }

    private void fill(int keys, int valueBytes) {
        ByteString value = ByteString.copyFrom(new byte[valueBytes]);
        for (int i = 0; i < keys; i++) {
            ByteString key = bytes("k" + i);
            write(txn -> txn.put(key, value, 0));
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
        if (store.revision() > store.compactRevision()) {
            ApplyBatch batch = store.beginBatch();
            batch.compact(store.revision());
            batch.commit();
        }
    }

    private void finishCompaction() {
        while (store.compactStep(7)) {
            // The condition does the work.
        }
    }

    private void count() {
        store.countBytes(background, applyLoop);
        background.runAll();
        applyLoop.runAll();
    }

    private ByteArrayInputStream state() throws IOException {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        try (ReadView view = store.view()) {
            view.writeTo(state);
        }
        return new ByteArrayInputStream(state.toByteArray());
    }

    private ByteString row() {
        try (BackendSnapshot state = rows.snapshot()) {
            return state.get(Table.META, Rows.REVISION).orElseThrow();
        }
    }

    private void reopenWithRow(ByteString row) {
        Batch batch = new Batch();
        batch.put(Table.META, Rows.REVISION, row);
        rows.write(batch);
        reopen();
    }

    private void reopen() {
        store.persist();
        store.close();
        rows = rows.afterCrash();
        reads = new CountingBackend(rows);
        store = MvccStore.open(reads);
    }
}
