// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.large;

import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.benchmarks.servers.Calls.Check;
import io.jangada.benchmarks.servers.Calls.Request;
import io.jangada.benchmarks.servers.PodKeys;
import io.jangada.benchmarks.servers.Values;
import java.io.IOException;
import java.util.Iterator;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Creates the requests for a store of {@code keyCount} keys, and checks their responses. For one thread at a time. */
final class Requests {
    static final int VALUE_BYTES = 2 << 10;
    /** The number of puts in a transaction of the fill. */
    static final int FILL_KEYS = 100;
    static final int PAGE_KEYS = 500;
    /** A prime above any number of keys. So its multiples visit each key once, and in no ascending order. */
    private static final long STRIDE = 2_654_435_761L;

    private final int keyCount;
    private final Values values;
    /** A fixed seed would let a second run on the same store find its keys in the page cache. */
    private final SplittableRandom random = new SplittableRandom();

    Requests(int keyCount, Values values) {
        this.keyCount = keyCount;
        this.values = values;
    }

    /** The fill's transaction with this {@code number}. */
    Request<TxnRequest> fill(int number) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = number * FILL_KEYS; i < (number + 1) * FILL_KEYS; i++) {
            txn.addSuccess(
                    RequestOp.newBuilder().setRequestPut(putOf((int) (i * STRIDE % keyCount))));
        }
        return new Request<>(KVGrpc.getTxnMethod(), txn.build(), Check.NONE);
    }

    Request<PutRequest> put() {
        return new Request<>(KVGrpc.getPutMethod(), putOf(random.nextInt(keyCount)), Check.NONE);
    }

    Iterator<Request<PutRequest>> puts(int count) {
        return Stream.generate(this::put).limit(count).iterator();
    }

    private PutRequest putOf(int key) {
        return PutRequest.newBuilder().setKey(PodKeys.of(key))
                .setValue(values.next(random, VALUE_BYTES)).build();
    }

    Request<RangeRequest> get() {
        return checked(
                RangeRequest.newBuilder().setKey(PodKeys.of(random.nextInt(keyCount))).build(), 1);
    }

    Request<RangeRequest> page() {
        return pageOf(RangeRequest.newBuilder());
    }

    Request<RangeRequest> keysOnlyPage() {
        return pageOf(RangeRequest.newBuilder().setKeysOnly(true));
    }

    private Request<RangeRequest> pageOf(RangeRequest.Builder range) {
        int first = random.nextInt(keyCount - PAGE_KEYS);
        return checked(range.setKey(PodKeys.of(first)).setRangeEnd(PodKeys.END).setLimit(PAGE_KEYS)
                .build(), keyCount - first);
    }

    private static Request<RangeRequest> checked(RangeRequest range, int count) {
        int valueBytes = range.getKeysOnly() ? 0 : VALUE_BYTES;
        return new Request<>(KVGrpc.getRangeMethod(), range, encoded -> {
            RangeResponse found = RangeResponse.parseFrom(encoded);
            if (found.getCount() != count || found.getKvsCount() != Math.min(count, PAGE_KEYS)
                    || !found.getKvs(0).getKey().equals(range.getKey())
                    || found.getKvsList().stream()
                            .anyMatch(one -> one.getValue().size() != valueBytes)) {
                throw new IOException("a wrong response for " + range.getKey().toStringUtf8() + ": "
                        + found.getKvsCount() + " keys, and a count of " + found.getCount()
                        + " for " + count);
            }
        });
    }
}
