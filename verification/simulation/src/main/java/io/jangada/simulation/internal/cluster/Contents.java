// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.cluster;

import io.jangada.checker.history.InitialState;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.KeyValue;
import io.jangada.mvcc.Lease;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.RangeOptions;
import io.jangada.mvcc.ReadView;
import io.jangada.server.backup.RevisionBump;
import io.jangada.simulation.wire.EtcdWords;
import java.util.List;

/**
 * The keys, leases and history of a store, as clients see them. Immutable.
 *
 * @param historyHash the hash of the revisions from {@code compactRevision} on; 0 if all earlier
 *     revisions are compacted
 */
public record Contents(long revision, long compactRevision, long historyHash,
        List<KeyValue> keyValues,
        List<Lease> leases) {

    public Contents {
        historyHash = compactRevision == revision ? 0 : historyHash;
        keyValues = List.copyOf(keyValues);
        leases = List.copyOf(leases);
    }

    public static Contents of(MvccStore store) {
        try (ReadView view = store.view()) {
            return new Contents(view.revision(), view.compactRevision(), view.hashKv(0).hash(),
                    view.range(KeyRange.ALL, RangeOptions.LATEST).keyValues(), view.leases());
        }
    }

    /**
     * The contents after a restore with {@code bump}. A bump that adds revisions must also mark the
     * history as compacted.
     */
    Contents after(RevisionBump bump) {
        long bumped = revision + bump.revisions();
        return bump.markCompacted() ? new Contents(bumped, bumped, 0, keyValues, leases) : this;
    }

    /** Returns the revision and the keys as the checker's initial state. */
    InitialState initialState() {
        return new InitialState(revision, keyValues.stream()
                .map(one -> new io.jangada.checker.history.KeyValue(EtcdWords.bytes(one.key()),
                        EtcdWords.bytes(one.value()), one.createRevision(), one.modRevision(),
                        one.version(), one.lease()))
                .toList());
    }

    @Override
    public String toString() {
        return "%s keys and %s leases at revision %s, compacted at %s, with the hash %x"
                .formatted(keyValues.size(), leases.size(), revision, compactRevision, historyHash);
    }
}
