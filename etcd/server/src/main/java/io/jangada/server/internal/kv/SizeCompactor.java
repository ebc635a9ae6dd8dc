// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.mvcc.HistorySize;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.raftnode.EventLoop;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.apply.StoredStandby;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the history to stay within the quota: {@code --auto-compaction-mode=size} (ADR 44). It works in rounds, one at a time. A round
 * begins each second, and whenever the {@link SpaceQueue} is blocked.
 *
 * <ol>
 * <li>It waits until the store has finished its last compaction, and knows its exact size.
 * <li>If writes wait, it catches up with the leader. So it sees each deletion that was acknowledged before they arrived.
 * <li>It measures the current keys and the history, and refuses the writes that would not fit even without any history.
 * <li>If the first write is blocked, it proposes to compact the older half of the history's bytes, or more if that write needs more. The
 * leader also compacts the older half when the history has taken 90 % of the space that the current keys leave.
 * <li>When the compaction is finished, it admits that write, even if other members' writes have taken the space meanwhile. So no write
 * starves.
 * </ol>
 *
 * <p>After a restart, measuring a long history may take minutes. A blocked write waits only until the measured part can free enough for it.
 *
 * <p>Several members may do this at once. Their entries name revisions, so two compactions for the same need do not add up. A cluster
 * that refuses writes anyway, as a standby or because of an alarm, keeps its history.
 *
 * <p>The server loop owns the rounds. A reader thread measures.
 */
final class SizeCompactor {
    private static final Logger LOGGER = LoggerFactory.getLogger(SizeCompactor.class);
    private static final long ROUND_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long POLL_NANOS = Duration.ofMillis(2).toNanos();
    private static final long WARNING_NANOS = Duration.ofMinutes(1).toNanos();
    private static final double NEARLY_FULL = 0.9;
    /** With less measured history, a compaction would free too little to be worth a round. */
    private static final long PART_BYTES_MIN = 16 << 20;

    private final LocalMember member;
    private final MvccStore store;
    private final EventLoop loop;
    private final SpaceQueue queue;
    /** Written by the loop, read by any thread. */
    private volatile Phase phase = Phase.IDLE;
    private long nextWarningNanos;

    private enum Phase {
        IDLE, NEEDS_STORE, NEEDS_LEADER
    }

    /** The result of a measurement. */
    private record Facts(HistorySize size, long limitBytes, boolean takesWrites) {
        /** The space for history and new writes. */
        long roomBytes() {
            return limitBytes - size.currentBytes();
        }

        boolean isNearlyFull() {
            return size.isComplete() && roomBytes() > 0
                    && size.historyBytes() >= NEARLY_FULL * roomBytes();
        }

        /** The history beside which {@code write} fits. */
        long keptBytesMax(SpaceQueue.Waiting write) {
            return roomBytes() - write.bytes() - 1;
        }

        boolean canMakeRoomFor(SpaceQueue.Waiting write) {
            return size.cuts().getLast().keptBytes() <= keptBytesMax(write);
        }
    }

    SizeCompactor(LocalMember member) {
        this.member = member;
        store = member.store();
        loop = member.loop();
        queue = new SpaceQueue(member.config().quotaBackendBytes(), store::dbSizeInUseBytes,
                () -> loop.execute(this::maybeBeginRound));
        nextWarningNanos = member.nanos();
    }

    SpaceQueue queue() {
        return queue;
    }

    /** Whether writes wait only for this member's store, which works without applying entries. Any thread. */
    boolean isMakingRoom() {
        return phase == Phase.NEEDS_STORE && queue.lastWaiting() != 0;
    }

    /** Begins a round each second, until the member stops. Any thread. */
    void start() {
        loop.schedule(() -> {
            if (!member.status().stopped()) {
                start();
                maybeBeginRound();
            }
        }, ROUND_NANOS);
    }

    private void maybeBeginRound() {
        if (phase == Phase.IDLE) {
            whenFinished(store.compactRevision(), this::catchUp);
        }
    }

    private void whenFinished(long compactRevision, Runnable next) {
        phase = Phase.NEEDS_STORE;
        if (member.status().stopped()) {
            fail(EtcdError.STOPPED);
        } else if (Math.max(0, store.finishedCompactRevision()) >= compactRevision
                && store.hasCountedBytes()) {
            next.run();
        } else {
            queue.admitFitting(); // Each step of a long compaction frees some space.
            loop.schedule(() -> whenFinished(compactRevision, next), POLL_NANOS);
        }
    }

    private void catchUp() {
        long lastWrite = queue.lastWaiting();
        if (lastWrite == 0) {
            measure(lastWrite);
            return;
        }
        phase = Phase.NEEDS_LEADER;
        member.readIndex(RequestContext.NONE, loop, () -> measure(lastWrite),
                error -> loop.execute(() -> fail(error)));
    }

    private void measure(long lastWrite) {
        phase = Phase.NEEDS_STORE;
        try {
            var _ = CompletableFuture.supplyAsync(this::readFacts, member.shortReaders())
                    .whenCompleteAsync((facts, failure) -> {
                        if (failure != null) {
                            LOGGER.warn("failed to measure the history, trying again", failure);
                            phase = Phase.IDLE;
                        } else if (facts.size().isComplete() || canUnblock(facts)) {
                            decide(facts, lastWrite);
                        } else {
                            measureFurther(lastWrite);
                        }
                    }, loop);
        } catch (RejectedExecutionException _) {
            phase = Phase.IDLE;
        }
    }

    private boolean canUnblock(Facts facts) {
        return facts.takesWrites() && facts.size().historyBytes() >= PART_BYTES_MIN
                && queue.blocked().filter(facts::canMakeRoomFor).isPresent();
    }

    private void measureFurther(long lastWrite) {
        phase = Phase.IDLE;
        try (ReadView view = store.view()) {
            // Each part of a standby's snapshot would make the measurement start over.
            if (!member.status().stopped() && !StoredStandby.isFilling(view)) {
                queue.admitFitting();
                measure(lastWrite);
            }
        }
    }

    private Facts readFacts() {
        HistorySize size = store.measureHistory();
        try (ReadView view = store.view()) {
            return new Facts(size, Quota.limitBytes(member, view),
                    Members.alarms(view).isEmpty() && !StoredStandby.isStandby(store));
        }
    }

    private void decide(Facts facts, long lastWrite) {
        queue.limitTo(facts.limitBytes());
        if (!facts.takesWrites()) {
            queue.admitFitting(); // The log refuses them with the proper error.
            boolean _ = queue.refuse(lastWrite, 0, EtcdError.NO_SPACE);
            finish(0);
            return;
        }
        HistorySize size = facts.size();
        if (size.isComplete() && queue.refuse(lastWrite, facts.roomBytes(), EtcdError.NO_SPACE)) {
            maybeWarn(facts);
        }
        SpaceQueue.Waiting first = queue.blocked()
                .filter(write -> facts.keptBytesMax(write) >= 0).orElse(null);
        long revision = size.compactRevision();
        if (first != null && size.historyBytes() > facts.keptBytesMax(first)) {
            revision = Math.max(size.olderHalfRevision(),
                    size.revisionKeeping(facts.keptBytesMax(first)));
        } else if (facts.isNearlyFull() && member.status().isLeader()) {
            revision = size.olderHalfRevision();
        }
        compact(revision, facts, first == null ? 0 : first.number());
    }

    private void compact(long revision, Facts facts, long admittedWrite) {
        Runnable admit = () -> whenFinished(revision, () -> finish(admittedWrite));
        if (revision <= Math.max(0, store.compactRevision())) {
            admit.run();
            return;
        }
        LOGGER.info(
                "starting auto compaction revision={} current-bytes={} history-bytes={} quota-size-bytes={}",
                revision, facts.size().currentBytes(), facts.size().historyBytes(),
                facts.limitBytes());
        phase = Phase.NEEDS_LEADER;
        member.propose(Caller.MEMBER, InternalRaftRequest.newBuilder()
                .setCompaction(CompactionRequest.newBuilder().setRevision(revision)).build(),
                new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite response, long at) {
                        loop.execute(admit);
                    }

                    @Override
                    public void failed(EtcdError error) {
                        loop.execute(error == EtcdError.COMPACTED ? admit : () -> fail(error));
                    }
                });
    }

    private void finish(long lastAdmitted) {
        phase = Phase.IDLE;
        queue.admitUpTo(lastAdmitted);
    }

    /* After other errors, such as that of a failover, the writes wait for the next round. */
    private void fail(EtcdError error) {
        phase = Phase.IDLE;
        boolean areDisksFull = error == EtcdError.NO_SPACE;
        if (areDisksFull || error == EtcdError.STOPPED) {
            boolean _ = queue.refuse(Long.MAX_VALUE, 0, error);
        }
    }

    private void maybeWarn(Facts facts) {
        if (member.nanos() - nextWarningNanos >= 0) {
            nextWarningNanos = member.nanos() + WARNING_NANOS;
            LOGGER.warn(
                    "the current keys leave no space for a write quota-size-bytes={} current-bytes={} hint=\"{}\"",
                    facts.limitBytes(), facts.size().currentBytes(),
                    "delete keys or raise --quota-backend-bytes; a compaction would not help");
        }
    }
}
