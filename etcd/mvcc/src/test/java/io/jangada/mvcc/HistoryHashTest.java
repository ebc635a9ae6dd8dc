// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.MemoryBackend;
import java.io.IOException;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HistoryHashTest {
    private static final String PUT_AT_2 = "0000000000000002" + "5f" + "0000000000000000"
            + "0a0161" + "1002" + "1802" + "2001" + "2a0131";
    private static final String PUT_AT_3 = "0000000000000003" + "5f" + "0000000000000000"
            + "0a0161" + "1002" + "1803" + "2002" + "2a0132";
    private static final String DELETE_AT_4 = "0000000000000004" + "5f" + "0000000000000000" + "74"
            + "0a0161";
    private static final String PUT_AT_5 = "0000000000000005" + "5f" + "0000000000000000"
            + "0a0162" + "1005" + "1805" + "2001" + "2a0133";

    private final MvccStore store = MvccStore.open(new MemoryBackend());

    @Test
    void firstOfTwoCompactionsKeepsItsHash() {
        try (MvccStore twice = MvccStore.open(new MemoryBackend())) {
            StoreContract.put(twice, "a", "1");
            StoreContract.put(twice, "a", "2");
            try (ReadView before = twice.view()) {
                StoreContract.compact(twice, 2);
                StoreContract.compact(twice, 3);

                try (ReadView after = twice.view()) {
                    assertThat(after.hashKvBefore(2, -1)).isEqualTo(before.hashKv(2));
                }
            }
        }
    }

    @Test
    void coversTheRowsThatEtcdWouldHave() {
        fill();
        assertThat(hash(0)).isEqualTo(crc(PUT_AT_2 + PUT_AT_3 + DELETE_AT_4 + PUT_AT_5));
        assertThat(hash(3)).isEqualTo(crc(PUT_AT_2 + PUT_AT_3));
    }

    @Test
    void countsBeforeTheCompactRevisionOnlyTheNewestOfEachKey() {
        fill();
        StoreContract.compact(store, 3);
        assertThat(hash(3)).isEqualTo(crc(PUT_AT_3));
        // The key no longer exists at revision 5, so the hash omits its compacted changes.
        assertThat(hash(5)).isEqualTo(crc(DELETE_AT_4 + PUT_AT_5));
    }

    @Test
    void doesNotCountTheTombstoneKeptAtTheCompactRevision() {
        fill();
        StoreContract.compact(store, 4);
        assertThat(hash(5)).isEqualTo(crc(PUT_AT_5));
        while (store.compactStep(1)) {
            assertThat(hash(5)).isEqualTo(crc(PUT_AT_5));
        }
        assertThat(hash(5)).isEqualTo(crc(PUT_AT_5));
        assertThat(store.finishedCompactRevision()).isEqualTo(4);
    }

    @Test
    void nothingIsOlderThanTheFirstRevision() {
        fill();
        assertThat(hash(-1)).isEqualTo(crc(""));
    }

    @Test
    void doesNotCountAPutThatTheSourceOfAnImportFailedToCompact() throws IOException {
        fill();
        try (ReadView source = store.view(); HistoryImport copy = store.importHistory()) {
            source.history(copy::change);
            copy.finish(5, 5, 5);
        }
        assertThat(hash(5)).isEqualTo(crc(PUT_AT_5));
    }

    @Test
    void readsTheChangesAfterACompactionOnce() {
        CountingBackend backend = new CountingBackend(new MemoryBackend());
        try (MvccStore counted = MvccStore.open(backend)) {
            StoreContract.compact(counted, 1);
            for (int i = 0; i < 100; i++) {
                StoreContract.put(counted, "a", "1");
            }
            backend.changes = 0;

            try (ReadView view = counted.view()) {
                var _ = view.hashKv(0);
            }

            assertThat(backend.changes).isEqualTo(100);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 2, 3, 5})
    void coversTheRowOfABumpOnceOnEitherSideOfTheCompactRevision(long compactRevision)
            throws IOException {
        try (HistoryImport copy = store.importHistory()) {
            copy.change(Rows.history(2, 0, EventType.PUT), putOf("a", 2, "1"));
            copy.change(Rows.history(3, 0, EventType.PUT), ByteString.EMPTY);
            copy.change(Rows.history(5, 0, EventType.PUT), putOf("b", 5, "3"));
            copy.finish(5, compactRevision, compactRevision);
        }
        String bumpAt3 = "0000000000000003" + "5f" + "0000000000000000";
        assertThat(hash(5)).isEqualTo(crc(PUT_AT_2 + bumpAt3 + PUT_AT_5));
    }

    private static ByteString putOf(String key, long revision, String value) {
        return new KeyValue(ByteString.copyFromUtf8(key), revision, revision, 1,
                ByteString.copyFromUtf8(value), 0).encode();
    }

    private void fill() {
        StoreContract.put(store, "a", "1");
        StoreContract.put(store, "a", "2");
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        txn.deleteRange(KeyRange.single(ByteString.copyFromUtf8("a")));
        txn.commit();
        batch.commit();
        StoreContract.put(store, "b", "3");
    }

    private long hash(long revision) {
        try (ReadView view = store.view()) {
            return view.hashKv(revision).hash();
        }
    }

    private static long crc(String rows) {
        CRC32C crc = new CRC32C();
        crc.update(new byte[]{'k', 'e', 'y'});
        crc.update(HexFormat.of().parseHex(rows));
        return crc.getValue();
    }
}
