// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import static io.jangada.benchmarks.features.Checks.requireEqual;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.mvcc.KeyValue;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;

/** The response that a range request must get, for the options that the features use. Stateless. */
final class RangeOracle {
    private RangeOracle() {}

    /** Throws unless {@code response} is right for a range that holds {@code stored}, in the order of the keys. */
    static void check(RangeRequest request, List<KeyValue> stored, RangeResponse response)
            throws IOException {
        requireEqual("the count", (long) stored.size(), response.getCount());
        if (request.getCountOnly()) {
            requireEqual("the number of keys", 0, response.getKvsCount());
            return;
        }
        List<KeyValue> matching = stored.stream()
                .filter(kv -> kv.getModRevision() >= request.getMinModRevision()).toList();
        if (request.getSortOrder() == RangeRequest.SortOrder.DESCEND) {
            matching = matching.stream().sorted(order(request).reversed()).toList();
        }
        int pageCount = request.getLimit() == 0
                ? matching.size()
                : (int) Math.min(request.getLimit(), matching.size());
        requireEqual("more", pageCount < matching.size(), response.getMore());
        requireEqual("the number of keys", pageCount, response.getKvsCount());
        for (int i = 0; i < pageCount; i++) {
            KeyValue expected = matching.get(i);
            requireEqual("the key",
                    request.getKeysOnly() ? expected.toBuilder().clearValue().build() : expected,
                    response.getKvs(i));
        }
    }

    /* The keys of one transaction have equal revisions, and etcd leaves their order open. */
    private static Comparator<KeyValue> order(RangeRequest request) {
        return Comparator.comparing(switch (request.getSortTarget()) {
            case KEY -> KeyValue::getKey;
            case VALUE -> KeyValue::getValue;
            case VERSION, CREATE, MOD, UNRECOGNIZED -> throw new IllegalArgumentException(
                    "the order by " + request.getSortTarget() + " may have ties");
        }, ByteString.unsignedLexicographicalComparator());
    }
}
