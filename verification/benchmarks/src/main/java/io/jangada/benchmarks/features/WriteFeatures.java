// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.mvcc.KeyValue;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** The writes of the KV service. Each client has keys of its own, which it reads back after a run. Stateless. */
final class WriteFeatures {
    /** A run puts no more, so the stores stay small. */
    private static final int RUN_BYTES_MAX = 16 << 20;
    private static final int DELETED_KEYS = 3_000;

    private WriteFeatures() {}

    static List<Feature> all() {
        return List.of(new Feature("put", "bytes", 256, 128 << 10, WriteFeatures::put),
                new Feature("txn", "compared puts", 1, 100, WriteFeatures::txn),
                new Feature("delete", Feature.KEYS, 10, 1_000,
                        (site, count) -> delete(site, count,
                                DeleteRangeRequest.getDefaultInstance())),
                new Feature("delete-prev", Feature.KEYS, 10, 1_000,
                        (site, count) -> delete(site, count,
                                DeleteRangeRequest.newBuilder().setPrevKv(true).build())));
    }

    private static Work put(Site site, int valueBytes) {
        Keys keys = site.newKeys();
        return Work.of(Work.MANY, turn -> keys.put(turn, turn.client(), valueBytes))
                .limitedTo(countMax(valueBytes))
                .followedBy(() -> keys.read(site.calls(0), 0, keys.count()));
    }

    /** The most puts of one run. */
    static int countMax(int valueBytes) {
        return RUN_BYTES_MAX / valueBytes;
    }

    private static Work txn(Site site, int count) throws IOException, InterruptedException {
        Keys keys = site.newKeys();
        keys.write(Work.MANY * count, Keys.SMALL_VALUE_BYTES);
        return Work.of(Work.MANY, turn -> {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (KeyValue last : keys.get(turn.client() * count, count)) {
                txn.addCompareBuilder().setKey(last.getKey()).setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(last.getModRevision());
            }
            keys.write(turn, txn, Keys.numbers(turn.client() * count, count),
                    Keys.SMALL_VALUE_BYTES, 0);
        }).followedBy(() -> keys.read(site.calls(0), 0, keys.count()));
    }

    private static Work delete(Site site, int count, DeleteRangeRequest options) {
        int rangeCount = DELETED_KEYS / count;
        AtomicReference<Keys> keys = new AtomicReference<>(site.newKeys());
        return Work
                .of(Math.min(rangeCount, Work.MANY),
                        turn -> keys.get().delete(turn.calls(), turn.number() * count, count,
                                options.toBuilder()))
                .limitedTo(rangeCount).preparedBy(() -> {
                    keys.set(site.newKeys());
                    keys.get().write(rangeCount * count, Keys.SMALL_VALUE_BYTES);
                });
    }
}
