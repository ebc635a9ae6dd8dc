// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import io.grpc.StatusRuntimeException;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.backup.undo.Tally.Fate;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Progress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Writes a confirmed plan. It leaves out each key that is no longer as the plan has seen it.
 *
 * <p>A transaction cannot tell a missing key from one that was created and deleted again. So this reads the history before each try. It
 * reads it again afterwards, and names any key that a client has created and deleted in between.
 */
final class PlanWriter {
    private final LiveKeys cluster;
    private final Quota quota;
    private final LaterWrites later;
    private final Tally tally;
    private final Batches batches;
    private long writtenCount;
    private long writtenBytes;

    PlanWriter(LiveKeys cluster, Quota quota, LaterWrites later, Tally tally) {
        this.later = later;
        this.cluster = cluster;
        this.quota = quota;
        this.tally = tally;
        batches = new Batches(this::put, tally::addRefused);
    }

    /** Returns the number of keys that are back. */
    long write(KeyFile plan, Progress progress) {
        try {
            batches.sendAll(plan, progress.meter("writing " + GoText.size(plan.bytes())));
            return writtenCount;
        } catch (StatusRuntimeException | Refused | UnknownHistory | CommandFailure failed) {
            throw CommandFailure.error(
                    failed instanceof StatusRuntimeException call
                            ? Calls.text(call)
                            : String.valueOf(failed.getMessage()),
                    List.of("At least " + writtenCount + " of " + Tally.keys(plan.count())
                            + " were restored. To continue, rerun the command with --at set to the revision shown"
                            + " in the plan above."));
        }
    }

    private void put(List<KeyValue> batch) {
        quota.requireForBatch(batch, writtenBytes);
        Optional<Long> revision = cluster.putIfUnchanged(batch, side -> {
            later.catchUp(side);
            return batch.stream().noneMatch(later::forbidsRevival);
        });
        if (revision.isPresent()) {
            writtenCount += batch.size();
            writtenBytes += Batches.bytes(batch);
            later.passOwnWrite(revision.get());
            batch.stream().filter(later::forbidsRevival).forEach(key -> tally.add(Fate.RACED, key));
        } else {
            batches.sendInHalves(stillAsPlanned(batch));
        }
    }

    /* A key that has failed alone gets no more tries: another client may create and delete it for ever. */
    private List<KeyValue> stillAsPlanned(List<KeyValue> batch) {
        Iterator<KeyValue> current = cluster.current(batch).iterator();
        Set<Long> leases = cluster.leases(batch);
        List<KeyValue> rest = new ArrayList<>();
        for (KeyValue planned : batch) {
            KeyValue now = current.next();
            switch (Verdict.of(planned, now, leases)) {
                case UNTOUCHED, BACK -> writtenCount++;
                case LEASE_ENDED -> tally.add(Fate.LEASE_ENDED, planned);
                case DELETED, CHANGED -> {
                    if (now.getModRevision() == 0 && later.forbidsRevival(planned)) {
                        tally.add(Fate.DELETED_AGAIN, planned);
                    } else if (now.getModRevision() == planned.getModRevision()
                            && batch.size() > 1) {
                        rest.add(planned);
                    } else {
                        tally.add(Fate.CONFLICT, planned);
                    }
                }
            }
        }
        return rest;
    }
}
