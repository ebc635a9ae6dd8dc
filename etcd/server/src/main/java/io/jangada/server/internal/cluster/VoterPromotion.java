// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.cluster;

import io.jangada.api.membership.Member;
import io.jangada.mvcc.ReadView;
import io.jangada.raft.Status;
import io.jangada.raft.tracker.Progress;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.RaftStatus;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.time.TimerGrid;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes learners voters as soon as they run and have the log, while this member leads. It applies to members that were added as voters, and
 * to those whose removal was not completed. The store lists them as voters, and the group as learners, so a new leader continues the work.
 * Server loop.
 */
public final class VoterPromotion {
    private static final Logger LOGGER = LoggerFactory.getLogger(VoterPromotion.class);
    private static final long CHECK_NANOS = Duration.ofMillis(200).toNanos();

    private final LocalMember member;
    private boolean isOpen;

    /** Manages the promotions on {@code member}. */
    public VoterPromotion(LocalMember member) {
        this.member = member;
    }

    /** Starts; any thread. */
    public void start() {
        member.loop().schedule(this::check, TimerGrid.delayNanos(member.nanos(), CHECK_NANOS));
    }

    private void check() {
        RaftStatus status = member.status();
        if (status.stopped()) {
            return;
        }
        if (status.isLeader() && !isOpen) {
            List<Long> joining = joining(status.confState().learners());
            if (!joining.isEmpty()) {
                isOpen = true;
                var _ = member.node().coreStatus().whenComplete((core, failure) -> member
                        .loop().execute(() -> promote(joining, core, failure)));
            }
        }
        start();
    }

    private List<Long> joining(List<Long> learners) {
        if (learners.isEmpty()) {
            return learners;
        }
        try (ReadView view = member.store().view()) {
            return Members.all(view).stream()
                    .filter(one -> !one.getRaftAttributes().getIsLearner()).map(Member::getID)
                    .filter(learners::contains).toList();
        }
    }

    /*
     * Promotes a learner only when it has nearly caught up: a promotion that waits would delay
     * other changes.
     */
    private void promote(List<Long> joining, Status core, Throwable failure) {
        isOpen = false;
        if (failure != null) {
            return;
        }
        for (long id : joining) {
            Progress progress = core.progress().get(id);
            if (progress != null && progress.isRecentActive() && isNear(id, core)) {
                isOpen = true;
                var _ = member.node().membership().promote(id)
                        .whenComplete((result, _) -> member.loop()
                                .execute(() -> promoted(id, result)));
                return;
            }
        }
    }

    /**
     * Whether {@code id} has nine tenths of the leader's log (etcd: isLearnerReady).
     *
     * @param core the leader's status
     */
    static boolean isNear(long id, Status core) {
        Progress progress = core.progress().get(id);
        return progress != null && progress.match() > 0
                && progress.match() >= core.basic().hardState().commit() / 10 * 9;
    }

    private void promoted(long id, ChangeResult result) {
        isOpen = false;
        if (result instanceof ChangeResult.Done) {
            /* The member is new, or was just repaired; both look the same here. */
            LOGGER.info("member has caught up and votes member={}", Long.toHexString(id));
        }
    }
}
