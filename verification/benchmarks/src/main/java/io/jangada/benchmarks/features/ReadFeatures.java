// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import static io.jangada.benchmarks.features.Checks.requireEqual;

import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.api.mvcc.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** The reads of the KV service. Each range begins at a random key. Stateless. */
final class ReadFeatures {
    private static final int PAGE_KEYS = 10;
    private static final int VERSIONS = 20;

    private ReadFeatures() {}

    static List<Feature> all() {
        return List.of(new Feature("get", "bytes", 256, 128 << 10, ReadFeatures::get),
                new Feature("list", Feature.KEYS, 10, 500, ranges(request -> request)),
                new Feature("keys", Feature.KEYS, 10, 500,
                        ranges(request -> request.setKeysOnly(true))),
                new Feature("count", Feature.KEYS, 100, 10_000,
                        ranges(request -> request.setCountOnly(true))),
                new Feature("sort-key", Feature.KEYS, 50, 2_000,
                        sorted(RangeRequest.SortTarget.KEY)),
                new Feature("sort-value", Feature.KEYS, 50, 2_000,
                        sorted(RangeRequest.SortTarget.VALUE)),
                new Feature("filter", Feature.KEYS, 50, 2_000, ReadFeatures::filter),
                new Feature("range-stream", Feature.KEYS, 50, 2_000, ReadFeatures::stream),
                new Feature("old-revision", Feature.KEYS, 1, 500, ReadFeatures::oldRevision),
                new Feature("txn-read", "gets", 2, 100, ReadFeatures::txn));
    }

    private static Work get(Site site, int valueBytes) throws IOException, InterruptedException {
        Keys keys = site.newKeys();
        keys.write(Work.MANY, valueBytes, 1);
        return Work.of(Work.MANY, turn -> keys.read(turn.calls(), keys.anyFirst(turn, 1), 1));
    }

    private static Feature.Setup ranges(UnaryOperator<RangeRequest.Builder> options) {
        return (site, count) -> Work.of(clients(count),
                turn -> site.store().read(turn.calls(), site.store().anyFirst(turn, count), count,
                        options.apply(RangeRequest.newBuilder())));
    }

    private static int clients(int keyCount) {
        return keyCount <= 100 ? Work.MANY : Work.FEW;
    }

    private static Feature.Setup sorted(RangeRequest.SortTarget target) {
        return ranges(request -> request.setSortTarget(target)
                .setSortOrder(RangeRequest.SortOrder.DESCEND).setLimit(PAGE_KEYS));
    }

    private static Work filter(Site site, int count) throws IOException, InterruptedException {
        long[] revisions = site.store().get(0, site.store().count()).stream()
                .mapToLong(KeyValue::getModRevision).sorted().toArray();
        long newestTenth = revisions[revisions.length * 9 / 10];
        return ranges(request -> request.setMinModRevision(newestTenth)).create(site, count);
    }

    private static Work stream(Site site, int count) {
        Keys store = site.store();
        return Work.of(clients(count), turn -> {
            int first = store.anyFirst(turn, count);
            RangeRequest request = store.range(first, count).build();
            RangeResponse.Builder whole = RangeResponse.newBuilder();
            try (var parts = turn.calls().stream(KVGrpc.getRangeStreamMethod(), request)) {
                for (var part = parts.nextOrEnd(); part.isPresent(); part = parts.nextOrEnd()) {
                    whole.mergeFrom(part.get().getRangeResponse());
                }
            }
            RangeOracle.check(request, store.get(first, count), whole.build());
        });
    }

    private static Work oldRevision(Site site, int count) throws IOException, InterruptedException {
        record Past(long revision, List<KeyValue> stored) {}
        Keys keys = site.newKeys();
        int keyCount = Math.max(100, 2 * count);
        List<Past> pasts = new ArrayList<>();
        for (int version = 0; version < VERSIONS; version++) {
            pasts.add(new Past(
                    keys.write(keyCount, Keys.SMALL_VALUE_BYTES).getLast().getModRevision(),
                    keys.get(0, keyCount)));
        }
        return Work.of(clients(count), turn -> {
            Past past = pasts.get(turn.random().nextInt(VERSIONS - 1));
            int first = keys.anyFirst(turn, count);
            RangeRequest request = keys.range(first, count).setRevision(past.revision).build();
            RangeOracle.check(request, past.stored.subList(first, first + count),
                    turn.calls().call(KVGrpc.getRangeMethod(), request));
        });
    }

    private static Work txn(Site site, int count) {
        Keys store = site.store();
        return Work.of(Work.MANY, turn -> {
            int[] numbers = turn.random().ints(count, 0, store.count()).toArray();
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int number : numbers) {
                txn.addSuccessBuilder().setRequestRange(store.range(number, 1));
            }
            TxnResponse response = turn.calls().call(KVGrpc.getTxnMethod(), txn.build());
            requireEqual("the number of responses", count, response.getResponsesCount());
            for (int i = 0; i < count; i++) {
                RangeOracle.check(txn.getSuccess(i).getRequestRange(), store.get(numbers[i], 1),
                        response.getResponses(i).getResponseRange());
            }
        });
    }
}
