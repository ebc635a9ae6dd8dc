// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeRequest.SortOrder;
import io.jangada.api.etcd.RangeRequest.SortTarget;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.KeyValue;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.RangeOptions;
import io.jangada.mvcc.RangePage;
import io.jangada.mvcc.RangeResult;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.WriteTxn;
import io.jangada.mvcc.backend.MemoryBackend;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sorted and filtered ranges of long values, which the store reads only if the selection may keep them. */
final class SelectionTest {
    private static final int KEYS = 60;
    private static final int PUTS = 150;
    private static final int PAGE_BYTES = 4_000;

    private final MvccStore store = MvccStore.open(new MemoryBackend(), 0);
    private long valuesRead;

    @AfterEach
    void close() {
        store.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void answerHasTheWholeKeyValuesOfAFullSort(long seed) {
        Random random = new Random(seed);
        fill(random);
        try (ReadView view = store.view()) {
            List<KeyValue> all = view.range(KeyRange.ALL, RangeOptions.LATEST).keyValues();
            for (int round = 0; round < 100; round++) {
                RangeRequest request = everything()
                        .setSortTarget(SortTarget.forNumber(random.nextInt(5)))
                        .setSortOrder(random.nextBoolean() ? SortOrder.ASCEND : SortOrder.DESCEND)
                        .setMinModRevision(random.nextBoolean() ? 0 : random.nextInt(PUTS))
                        .setMaxCreateRevision(random.nextBoolean() ? 0 : random.nextInt(PUTS))
                        .setLimit(random.nextInt(3) * 5L).build();
                List<KeyValue> passing = all.stream().filter(kv -> Selection.passes(request, kv))
                        .sorted(Selection.order(request)).toList();
                long limit = request.getLimit() > 0 ? request.getLimit() : KEYS;

                RangeResponse answer = RangeReader.read(inSmallPages(view), request).build();

                assertThat(answer.getKvsList()).as("%s", request)
                        .isEqualTo(passing.stream().limit(limit).map(KvMessages::message).toList());
                assertThat(answer.getMore()).as("%s", request).isEqualTo(passing.size() > limit);
                assertThat(answer.getCount()).isEqualTo(all.size());
            }
        }
    }

    @Test
    void newestKeysNeedFewOtherValues() {
        fill(new Random(1));
        RangeRequest newest = everything().setSortTarget(SortTarget.MOD)
                .setSortOrder(SortOrder.DESCEND).setLimit(2).build();
        try (ReadView view = store.view()) {
            assertThat(RangeReader.read(inSmallPages(view), newest).getKvsCount()).isEqualTo(2);
        }

        assertThat(valuesRead).isBetween(2L, KEYS / 3L);
    }

    private static RangeRequest.Builder everything() {
        return RangeRequest.newBuilder().setKey(KeyRange.ALL.key())
                .setRangeEnd(KeyRange.ALL.rangeEnd());
    }

    private void fill(Random random) {
        ApplyBatch batch = store.beginBatch();
        for (int put = 0; put < PUTS; put++) {
            byte[] value = new byte[1_000];
            random.nextBytes(value);
            WriteTxn txn = batch.begin();
            txn.set(ByteString.copyFromUtf8("key" + random.nextInt(KEYS)),
                    ByteString.copyFrom(value), 0);
            txn.commit();
        }
        batch.commit();
    }

    private RangeReader.Source inSmallPages(ReadView view) {
        return new RangeReader.Source() {
            @Override
            public RangeResult range(KeyRange range, RangeOptions options) {
                return view.range(range, options);
            }

            @Override
            public RangePage page(KeyRange range, RangeOptions options, long bytesMax) {
                RangePage page = view.page(range, options, PAGE_BYTES);
                valuesRead += page.keyValues().stream().filter(kv -> !kv.value().isEmpty()).count();
                return page;
            }
        };
    }
}
