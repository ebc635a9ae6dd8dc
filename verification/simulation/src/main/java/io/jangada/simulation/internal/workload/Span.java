// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.simulation.internal.seed.Chance;

/**
 * A range among a few keys, for models that compare ranges point by point. An even point is a key. An odd point stands for all keys between
 * its neighbors.
 *
 * @param end exclusive
 */
record Span(int first, int end) {
    private static final int KEY_COUNT = 6;
    /** This end stands for no upper limit. */
    private static final int NO_END = 99;

    static Span oneKey(Chance chance) {
        int first = 2 * chance.between(0, KEY_COUNT - 1);
        return new Span(first, first + 1);
    }

    static Span random(Chance chance) {
        Span key = oneKey(chance);
        return chance.once(3) ? key : new Span(key.first, key.first + 2 * chance.between(1, 3));
    }

    /** All keys from the first one on. */
    Span unbounded() {
        return new Span(first, NO_END);
    }

    boolean contains(int point) {
        return first <= point && point < end;
    }

    ByteString key() {
        return keyAt(first);
    }

    ByteString rangeEnd() {
        if (end == NO_END) {
            return ByteString.copyFrom(new byte[]{0});
        }
        return end == first + 1 ? ByteString.EMPTY : keyAt(end);
    }

    RequestOp deletion() {
        return RequestOp.newBuilder().setRequestDeleteRange(
                DeleteRangeRequest.newBuilder().setKey(key()).setRangeEnd(rangeEnd())).build();
    }

    private static ByteString keyAt(int point) {
        return ByteString.copyFromUtf8("Span" + point / 2);
    }
}
