// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.CorruptCheck;
import io.jangada.api.internal.StandbyRecord;
import io.jangada.mvcc.MvccStore;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.server.config.CompactionPace;
import io.jangada.server.internal.admission.Restrictions;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.apply.Fences;
import io.jangada.server.internal.apply.StoredStandby;
import io.jangada.server.internal.corruption.CorruptionChecker;
import io.jangada.server.internal.lease.LeaseKeeper;
import io.jangada.server.internal.metrics.StoreMetrics;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the effects of applied entries outside the store. Apply loop.
 *
 * @param store the entries are applied to it
 * @param applyLoop empty until the group has started
 * @param pace of compaction
 * @param leases measures the time of leases
 * @param corruption compares the members' data
 * @param restrictions refuse some calls while the cluster is a standby
 * @param metrics counts compactions, leases and commits
 * @param clock measures compactions
 * @param largeEntries acts if an entry needs more memory than this member has
 */
record AppliedEffects(MvccStore store, Supplier<Optional<EventLoop>> applyLoop, CompactionPace pace,
        LeaseKeeper leases, CorruptionChecker corruption, Restrictions restrictions,
        StoreMetrics metrics,
        Clock clock, LargeEntries largeEntries) implements ApplyObserver {

    private static final Logger LOGGER = LoggerFactory.getLogger(AppliedEffects.class);

    @Override
    public void compacted(long revision, long before) {
        corruption.compacted(revision, before);
        finish(revision);
    }

    /** Schedules the remaining deletions of a compaction up to {@code revision}. */
    void finish(long revision) {
        applyLoop.get().ifPresent(apply -> stepLater(apply, revision));
    }

    private void stepLater(EventLoop apply, long revision) {
        apply.schedule(() -> step(apply, revision), pace.pause().toNanos());
    }

    private void step(EventLoop apply, long revision) {
        if (store.finishedCompactRevision() >= revision) {
            return;
        }
        long begunNanos = clock.nanos();
        boolean hasMore = store.compactStep(pace.rowsMax());
        metrics.compactionStep(begunNanos, clock, !hasMore);
        if (hasMore) {
            stepLater(apply, revision);
        } else {
            LOGGER.info("finished scheduled compaction compact-revision={}", revision);
        }
    }

    @Override
    public void entryHolds(long bytes) {
        largeEntries.check(bytes);
    }

    @Override
    public void leaseGranted(long id, long ttlSeconds) {
        metrics.leaseGranted(ttlSeconds);
        leases.granted(id, ttlSeconds);
    }

    @Override
    public void leasePartlyRevoked(long id) {
        leases.partlyRevoked(id);
    }

    @Override
    public void leaseRevoked(long id) {
        metrics.leaseRevoked();
        leases.revoked(id);
    }

    @Override
    public void checkAsked(long index, CorruptCheck check) {
        corruption.checkAsked(index, check);
    }

    @Override
    public void checkReported(long index) {
        corruption.checkReported(index);
    }

    @Override
    public void alarms(List<AlarmMember> raised) {
        corruption.alarms(raised);
        restrictions.setFenced(raised.stream().anyMatch(Fences::isFence));
    }

    @Override
    public void standbyChanged() {
        StandbyRecord now = StoredStandby.of(store);
        if (now.getSource() != restrictions.standby().getSource()) {
            LOGGER.info(now.getSource() == 0
                    ? "cluster is open for writes"
                    : "cluster is a standby source-cluster-id="
                            + Long.toHexString(now.getSource()));
        }
        restrictions.setStandby(now);
        leases.standby(now.getSource() != 0);
    }

    @Override
    public void restored() {
        LOGGER.info("applied snapshot");
        restrictions.streams().endRestricted(); // After a repair, a watcher's revisions may belong to another history.
        corruption.restored();
        finish(store.compactRevision()); // The snapshot's member may not have finished its last compaction.
    }
}
