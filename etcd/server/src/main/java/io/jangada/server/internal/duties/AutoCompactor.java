// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.duties;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.raftnode.EventLoop;
import io.jangada.server.config.AutoCompaction;
import io.jangada.server.internal.apply.StoredStandby;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the history automatically, as etcd's compactor does. Every member records the past revisions, so that a new leader knows them.
 * A standby takes the compactions of its source.
 * Otherwise only the leader proposes compactions.
 *
 * <p>In periodic mode, it records the revision ten times in each period (or each hour, if the period is longer). The first compaction
 * follows after a whole period, the next ones after a period or an hour, whichever is shorter. Each compacts up to the revision that was
 * recorded one period earlier. In revision mode, it compacts every five minutes and keeps the given number of revisions. If a compaction
 * fails, the next check repeats it. The loop owns all state.
 */
public final class AutoCompactor {
    private static final Logger LOGGER = LoggerFactory.getLogger(AutoCompactor.class);
    private static final Duration REVISIONS_PERIOD = Duration.ofMinutes(5);
    private static final Duration COMPACT_PERIOD_MAX = Duration.ofHours(1);
    private static final int CHECKS_PER_PERIOD = 10;
    private static final long NEVER = -1;

    private final EventLoop loop;
    private final LongSupplier revision;
    private final BooleanSupplier leads;
    private final Compaction compaction;
    private long compacted = NEVER;

    /** Proposes a compaction. */
    @FunctionalInterface
    interface Compaction {
        /** Proposes to compact up to {@code revision}. Any thread calls {@code done}, with true if the history is compacted now. */
        void upTo(long revision, Consumer<Boolean> done);
    }

    /** A compactor that does not run yet. */
    AutoCompactor(EventLoop loop, LongSupplier revision, BooleanSupplier leads,
            Compaction compaction) {
        this.loop = loop;
        this.revision = revision;
        this.leads = leads;
        this.compaction = compaction;
    }

    /** A compactor for {@code member} that does not run yet. */
    public static AutoCompactor of(LocalMember member, EventLoop loop) {
        return new AutoCompactor(loop, member.store()::revision,
                () -> member.status().isLeader() && !StoredStandby.isStandby(member.store()),
                (revision, done) -> propose(member, revision, done));
    }

    private static void propose(LocalMember member, long revision, Consumer<Boolean> done) {
        member.propose(Caller.MEMBER, InternalRaftRequest.newBuilder()
                .setCompaction(CompactionRequest.newBuilder().setRevision(revision)).build(),
                new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite response, long at) {
                        done.accept(true);
                    }

                    @Override
                    public void failed(EtcdError error) {
                        done.accept(error == EtcdError.COMPACTED);
                    }
                });
    }

    /** Starts to compact by {@code rule}, until the loop ends. */
    public void start(AutoCompaction rule) {
        switch (rule) {
            case AutoCompaction.Off() -> {
            }
            case AutoCompaction.Size() -> { // The quota does that, since writes wait for it.
            }
            case AutoCompaction.Periodic(Duration retention) ->
                loop.execute(() -> new Periodic(retention).check());
            case AutoCompaction.Revisions(long kept) ->
                loop.schedule(() -> checkRevisions(kept), REVISIONS_PERIOD.toNanos());
        }
    }

    private void checkRevisions(long kept) {
        long target = revision.getAsLong() - kept;
        if (leads.getAsBoolean() && target > 0 && target != compacted) {
            compact(target, () -> {});
        }
        loop.schedule(() -> checkRevisions(kept), REVISIONS_PERIOD.toNanos());
    }

    private void compact(long target, Runnable done) {
        LOGGER.info("starting auto compaction revision={}", target);
        compaction.upTo(target, gone -> loop.execute(() -> {
            if (gone) {
                compacted = target;
                done.run();
            } else {
                LOGGER.warn("auto compaction failed, trying again revision={}", target);
            }
        }));
    }

    /** The recorded revisions. It counts time in checks. */
    private final class Periodic {
        private final long checkNanos;
        private final int checksPerRetention;
        private final Deque<Long> recorded = new ArrayDeque<>();
        private long checksUntilDue;

        Periodic(Duration retention) {
            Duration period = retention.compareTo(COMPACT_PERIOD_MAX) < 0
                    ? retention
                    : COMPACT_PERIOD_MAX;
            checkNanos = Math.max(1, period.toNanos() / CHECKS_PER_PERIOD);
            checksPerRetention = (int) Math.min(Integer.MAX_VALUE - 1,
                    retention.toNanos() / checkNanos);
            checksUntilDue = checksPerRetention;
        }

        void check() {
            if (recorded.size() > checksPerRetention) {
                recorded.removeFirst();
            }
            recorded.addLast(revision.getAsLong());
            long target = recorded.getFirst();
            if (checksUntilDue <= 0 && leads.getAsBoolean() && target != compacted) {
                compact(target, () -> checksUntilDue = CHECKS_PER_PERIOD);
            }
            loop.schedule(() -> {
                checksUntilDue--;
                check();
            }, checkNanos);
        }
    }
}
