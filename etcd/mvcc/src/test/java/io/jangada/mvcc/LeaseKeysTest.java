// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.MemoryBackend;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a lease whose keys fill several pages. */
class LeaseKeysTest {
    private static final List<ByteString> KEYS = IntStream.range(0, 1_000)
            .mapToObj(i -> ByteString.copyFromUtf8("%04d".formatted(i) + "k".repeat(1_000)))
            .toList();

    private final MvccStore store = MvccStore.open(new MemoryBackend());
    private final ApplyBatch batch = store.beginBatch();

    @BeforeEach
    void attachKeys() {
        WriteTxn txn = batch.begin();
        txn.grantLease(7, 60, 42);
        txn.grantLease(8, 60);
        KEYS.forEach(key -> txn.put(key, ByteString.EMPTY, 7));
        txn.put(ByteString.copyFromUtf8("other"), ByteString.EMPTY, 8);
        txn.commit();
    }

    @Test
    void pagesHaveEachKeyOnce() {
        assertThat(batch.leaseKeysByPage(7)).containsExactlyElementsOf(KEYS);
    }

    @Test
    void revocationStopsAtTheFirstRefusedKey() {
        WriteTxn txn = batch.begin();
        assertThat(txn.revokeLease(7, key -> !key.equals(KEYS.get(600)))).isFalse();
        assertThat(txn.leaseKeys(7)).isEqualTo(KEYS.subList(600, 1_000));
        assertThat(txn.revokeLease(7, 400)).isTrue();
        assertThat(txn.lease(7)).isEmpty();
        assertThat(txn.leaseKeys(8)).hasSize(1);
    }

    @Test
    void grantIndexIsStoredBesideTheLease() {
        WriteTxn txn = batch.begin();
        assertThat(txn.lease(7)).contains(new Lease(7, 60));
        assertThat(txn.leaseGrantIndex(7)).isEqualTo(42);
        assertThat(txn.leaseGrantIndex(8)).isZero();
    }
}
