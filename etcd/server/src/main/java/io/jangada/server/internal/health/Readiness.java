// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.RaftStatus;
import io.jangada.server.internal.member.LocalMember;
import java.time.Duration;

/**
 * Decides when a member counts for the quorum, so that another member may stop. Rolling restarts and disruption budgets rely on it. A
 * member serves clients earlier: while it recovers from lost data, and while it is a new voter without a vote (ADR 5 and 6).
 *
 * <p>The other members need not know yet that this one is a voter again. A quorum has stored that change, and an election tells them that
 * it is committed. To wait for all of them would make a member unready because another one is down.
 */
public final class Readiness {
    private static final long LOOK_NANOS = Duration.ofMillis(20).toNanos();

    private Readiness() {}

    /**
     * Whether the membership in {@code status} counts this member in every quorum. In a joint configuration, it must be in both parts. The
     * membership is current only after a linearizable read or an applied proposal.
     */
    public static boolean isVoter(RaftStatus status) {
        ConfState conf = status.confState();
        return conf.voters().contains(status.memberId())
                && (!conf.isJoint() || conf.votersOutgoing().contains(status.memberId()));
    }

    /**
     * Runs {@code then} on the server loop once {@code member} votes, unless it stops before. A member that was added as a learner has no
     * vote to wait for. Call it after the member has applied a proposal of its own; any thread.
     */
    public static void await(LocalMember member, Runnable then) {
        member.loop().execute(() -> look(member, then));
    }

    private static void look(LocalMember member, Runnable then) {
        RaftStatus status = member.status();
        if (status.stopped()) {
            return;
        }
        if ((status.votes() && isVoter(status)) || member.isLearner()) {
            then.run();
        } else {
            member.loop().schedule(() -> look(member, then), LOOK_NANOS);
        }
    }
}
