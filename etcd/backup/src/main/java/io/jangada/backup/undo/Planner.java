// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import io.jangada.api.mvcc.KeyValue;
import io.jangada.backup.undo.Tally.Fate;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.KubernetesEvents;
import io.jangada.toolclient.reader.Progress;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/** Compares the keys of the past with the cluster and the later writes, and chooses the writes. It only reads. */
final class Planner {
    private static final Set<Fate> WRITTEN = Set.of(Fate.PUT_BACK, Fate.PUT_BACK_OLDER,
            Fate.PUT_BACK_LEASED, Fate.PUT_BACK_TERMINATING, Fate.OVERWRITE);

    private final LiveKeys cluster;
    private final Undo.Changed changed;
    private final Undo.Leased leased;
    private final LaterWrites later;
    private final Tally tally;
    private long existingCount;
    private long untouchedCount;

    Planner(LiveKeys cluster, Undo.Changed changed, Undo.Leased leased, LaterWrites later,
            Tally tally) {
        this.later = later;
        this.cluster = cluster;
        this.changed = changed;
        this.leased = leased;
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
        return untouchedCount < past.count();
    }

    /** Counts the range's keys that the past lacks. Call this after {@link #plan}, and only if the whole range is selected. */
    void countCreated() {
        tally.addUnnamed(Fate.CREATED, Math.max(0, cluster.count(0).orElseThrow() - existingCount));
    }

    /** Names those of the {@code newKeys} that are gone again. The user may have meant a later moment, which has them. */
    void nameDeleted(KeyFile newKeys) {
        new Batches(batch -> {
            Iterator<KeyValue> current = cluster.current(batch).iterator();
            for (KeyValue key : batch) {
                if (current.next().getModRevision() == 0) {
                    tally.add(Fate.CREATED_AND_DELETED, key);
                }
            }
        }, tally::addRefused).sendAll(newKeys, _ -> {});
    }

    private Fate fateOfDeleted(KeyValue then) {
        if (later.wasCreated(then)) {
            return changed == Undo.Changed.OVERWRITE ? Fate.OVERWRITE : Fate.DELETED_AGAIN;
        }
        if (new KubernetesObject(then.getValue()).isTerminating()) {
            return Fate.PUT_BACK_TERMINATING;
        }
        if (later.wasChanged(then)) {
            return Fate.PUT_BACK_OLDER;
        }
        return then.getLease() == 0 ? Fate.PUT_BACK : Fate.PUT_BACK_LEASED;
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
                case DELETED -> fateOfDeleted(then);
                case CHANGED -> changed == Undo.Changed.OVERWRITE ? Fate.OVERWRITE : Fate.CONFLICT;
            };
            if (WRITTEN.contains(fate) && leased == Undo.Leased.LEAVE_OUT
                    && (then.getLease() != 0 || now.getLease() != 0)) {
                fate = KubernetesEvents.isEvent(then) ? Fate.EVENT : Fate.LEASED;
            }
            if (fate == Fate.SAME || fate == Fate.EVENT) {
                tally.addUnnamed(fate, 1);
            } else {
                tally.add(fate, then);
            }
            if (WRITTEN.contains(fate)) {
                plan.add(then.toBuilder().setModRevision(now.getModRevision()).build());
            }
        }
    }
}
