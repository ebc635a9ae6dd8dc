// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raftnode.host.RunningNode;
import io.jangada.raftnode.state.GroupStatus;
import java.util.Collection;

/** The numbers of a host's groups in each state. The groups go on while the host counts them. Immutable. */
public final class HostStatus {
    private final int groups;
    private final int leaders;
    private final int leaderless;
    private final int awake;
    private final int abstaining;
    private final int failed;
    private final int hung;
    private final int differing;

    HostStatus(Collection<RunningNode<?>> nodes) {
        int groups = 0;
        int leaders = 0;
        int leaderless = 0;
        int awake = 0;
        int abstaining = 0;
        int failed = 0;
        int hung = 0;
        int differing = 0;
        for (RunningNode<?> node : nodes) {
            GroupStatus status = node.group().status();
            if (node.group().isStopped()) {
                failed += status.failure().isPresent() ? 1 : 0;
                continue;
            }
            long leader = status.leader();
            groups++;
            hung += status.hangs() ? 1 : 0;
            differing += status.difference().isPresent() ? 1 : 0;
            leaders += leader == node.group().memberId() ? 1 : 0;
            leaderless += leader == 0 ? 1 : 0;
            awake += status.isAsleep() ? 0 : 1;
            abstaining += status.votes() || node.reported().votingRight().hasNobodyToAsk() ? 0 : 1;
        }
        this.groups = groups;
        this.leaders = leaders;
        this.leaderless = leaderless;
        this.awake = awake;
        this.abstaining = abstaining;
        this.failed = failed;
        this.hung = hung;
        this.differing = differing;
    }

    /** The groups that run on this host. */
    public int groups() {
        return groups;
    }

    /** The running groups that this member leads. */
    public int leaders() {
        return leaders;
    }

    /** The running groups in which this member knows no leader. */
    public int leaderless() {
        return leaderless;
    }

    /** The running groups that tick. The others sleep until something happens in them. */
    public int awake() {
        return awake;
    }

    /** The running groups in which this member {@linkplain RaftStatus#votes may not vote} yet, unless it joins and knows no peer. */
    public int abstaining() {
        return abstaining;
    }

    /** The groups that a failure has stopped, and that you have not started again or removed. */
    public int failed() {
        return failed;
    }

    /** The running groups with {@link GroupProblem#APPLY_HANGS}. */
    public int hung() {
        return hung;
    }

    /** The running groups with {@link GroupProblem#MEMBERS_DIFFER}. */
    public int differing() {
        return differing;
    }

    @Override
    public String toString() {
        return "groups=" + groups + " leaders=" + leaders + " leaderless=" + leaderless + " awake="
                + awake + " abstaining=" + abstaining + " failed=" + failed
                + (hung > 0 ? " hung=" + hung : "")
                + (differing > 0 ? " differing=" + differing : "");
    }
}
