// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.mvcc.KeyValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** What a cluster's answers have promised about its keys. A request with an unknown outcome promises nothing. Thread-safe. */
final class Ledger {
    private static final String FROM = "ledger/";
    private static final String TO = "ledger0";

    private final AtomicLong keyCount = new AtomicLong();
    private final Map<String, ByteString> present = new ConcurrentHashMap<>();
    private final Set<String> absent = ConcurrentHashMap.newKeySet();
    private final Map<RangeRequest, Long> counts = new ConcurrentHashMap<>();

    /** A key that no request has used. {@code purpose} names the request in the text of a failure. */
    String newKey(String purpose) {
        return FROM + purpose + "/" + keyCount.incrementAndGet();
    }

    /** Records that the cluster has acknowledged a put of a {@linkplain #newKey new key}. */
    void expect(String key, ByteString value) {
        present.put(key, value);
    }

    /** Records that the cluster has refused to put a new key, or has acknowledged its deletion. */
    void expectAbsent(String key) {
        present.remove(key);
        absent.add(key);
    }

    /** Records the number of keys in a range that is too large to be read. It replaces an earlier record of that range. */
    void expectCount(RangeRequest range, long count) {
        counts.put(range, count);
    }

    /** Asserts that {@code member} keeps all promises. Clients may go on writing. */
    void assertKeptBy(MemberProcess member) {
        Map<String, ByteString> acknowledged = Map.copyOf(present);
        Set<String> gone = Set.copyOf(absent);
        var found = new HashMap<String, ByteString>();
        for (KeyValue pair : Calls.answered(member, kv -> kv.range(Calls.range(FROM, TO).build()))
                .getKvsList()) {
            found.put(pair.getKey().toStringUtf8(), pair.getValue());
        }
        String name = MixedCluster.name(member);
        assertThat(acknowledged.entrySet().stream()
                .filter(put -> !put.getValue().equals(found.get(put.getKey())))
                .map(Map.Entry::getKey)).as("acknowledged puts that %s has lost", name).isEmpty();
        assertThat(gone.stream().filter(found::containsKey))
                .as("refused or deleted keys that %s has", name).isEmpty();
        counts.forEach((range, count) -> assertThat(Calls.answered(member,
                kv -> kv.range(range.toBuilder().setCountOnly(true).build())).getCount())
                .as("keys of %s from %s to %s", name, range.getKey().toStringUtf8(),
                        range.getRangeEnd().toStringUtf8())
                .isEqualTo(count));
    }

    @Override
    public String toString() {
        return "present=" + present.size() + " absent=" + absent.size();
    }
}
