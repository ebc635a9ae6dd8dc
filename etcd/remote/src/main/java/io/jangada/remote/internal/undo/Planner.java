// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.undo;

import io.jangada.api.mvcc.KeyValue;
import io.jangada.remote.internal.output.GoText;
import io.jangada.remote.internal.reader.Progress;
import io.jangada.remote.internal.undo.Tally.Fate;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/** Compares the keys of the past with the cluster, and chooses the writes. It only reads, and needs no history. */
final class Planner {
    private final LiveKeys cluster;
    private final Undo.Changed changed;
    private final Tally tally;
    private long existingCount;
    private long untouchedCount;

    Planner(LiveKeys cluster, Undo.Changed changed, Tally tally) {
        this.cluster = cluster;
        this.changed = changed;
        this.tally = tally;
    }

    /**
     * Adds the writes to {@code plan}, each with the mod revision that its key has now.
     *
     * @return false if nobody has deleted or written any of the keys since
     */
    boolean plan(KeyFile past, KeyFile plan, Progress progress) {
        new Batches(batch -> compare(batch, plan), tally::addRefused)
                .sendAll(past, progress.meter("comparing " + GoText.size(past.bytes())));
        tally.addUnnamed(Fate.CREATED, Math.max(0, cluster.count(0).orElseThrow() - existingCount));
        return untouchedCount < past.count();
    }

    private void compare(List<KeyValue> batch, KeyFile plan) {
        Iterator<KeyValue> current = cluster.current(batch).iterator();
        Set<Long> leases = cluster.leases(batch);
        for (KeyValue then : batch) {
            KeyValue now = current.next();
            Verdict verdict = Verdict.of(then, now, leases);
            existingCount += now.getModRevision() == 0 ? 0 : 1;
            untouchedCount += verdict == Verdict.UNTOUCHED ? 1 : 0;
            Fate fate = switch (verdict) {
                case UNTOUCHED, BACK -> Fate.SAME;
                case LEASE_ENDED -> Fate.LEASE_ENDED;
                case DELETED -> Fate.PUT_BACK;
                case CHANGED -> changed == Undo.Changed.OVERWRITE ? Fate.OVERWRITE : Fate.CONFLICT;
            };
            if (fate == Fate.SAME) {
                tally.addUnnamed(fate, 1);
            } else {
                tally.add(fate, then);
            }
            if (fate == Fate.PUT_BACK || fate == Fate.OVERWRITE) {
                plan.add(then.toBuilder().setModRevision(now.getModRevision()).build());
            }
        }
    }
}
