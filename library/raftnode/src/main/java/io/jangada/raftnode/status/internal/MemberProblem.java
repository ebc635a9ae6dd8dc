// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.status.internal;

import io.jangada.raftnode.GroupProblem;
import java.util.List;
import java.util.Map;

/**
 * A {@link GroupProblem} of this member as a typed fact; the constant of its kind describes each case. The explanation advises users of the
 * library, so a program with operators of its own words the other components. Immutable.
 */
public sealed interface MemberProblem extends MemberFact, GroupProblem {
    @Override
    default String kind() {
        return switch (this) {
            case Stopped stopped -> stopped.hasFailed() ? FAILED : STOPPED;
            case Removed _ -> REMOVED;
            case NoState _ -> NO_STATE;
            case NoLeader _ -> NO_LEADER;
            case NoProgress _ -> NO_PROGRESS;
            case Outnumbered _ -> OUTNUMBERED;
            case FoundersMissing _ -> FOUNDER_MISSING;
            case LostData _,LossDisputed _ -> LOST_DATA;
            case OtherHistory _ -> OTHER_HISTORY;
            case DiskFull _ -> DISK_FULL;
            case DiskLow _ -> DISK_LOW;
            case SaveFailed _ -> SAVE_FAILED;
            case RepairWaits repair -> repair.kind();
            case DiskHangs _ -> DISK_HANGS;
            case LogUnreadable _ -> LOG_UNREADABLE;
            case ApplyWaits apply -> apply.hangs() ? APPLY_HANGS : APPLY_BLOCKED;
            case MembersDiffer _ -> MEMBERS_DIFFER;
            case OlderPeers _ -> OLDER_PEER;
        };
    }

    record Stopped(boolean hasFailed, String explanation) implements MemberProblem {}

    record Removed(String explanation) implements MemberProblem {}

    record NoState(String explanation) implements MemberProblem {}

    /** The reached voters are the connected ones, and this member. A group is unelectable if too many voters have lost data. */
    record NoLeader(int voters, int reachedVoters, boolean isUnelectable,
            String explanation) implements MemberProblem {}

    record NoProgress(long leader, long commit, String explanation) implements MemberProblem {}

    record Outnumbered(String explanation) implements MemberProblem {}

    record FoundersMissing(List<Long> voters, String explanation) implements MemberProblem {}

    /** Lasts until the member has its former role back. */
    record LostData(Loss loss, String explanation) implements MemberProblem {}

    /** What a repair is up against. A member that is left behind, alone or among other voters, may have written another history. */
    enum Loss {
        REPAIRABLE, LACKS_VOLUME, LEFT_BEHIND_ALONE, LEFT_BEHIND_WITH_OTHERS
    }

    record LossDisputed(String explanation) implements MemberProblem {}

    /** Has the history ID of each connected peer that the member ignores. */
    record OtherHistory(Map<Long, Long> byPeer, String explanation) implements MemberProblem {}

    /** A full backlog has used up the log's share of the disk. If neither flag is set, the disks of other members are full. */
    record DiskFull(boolean lacksRoom, boolean isBacklogFull,
            String explanation) implements MemberProblem {}

    record DiskLow(String explanation) implements MemberProblem {}

    /** Either the state is not durable, or only its copy for a peer has failed. The reason has no advice. */
    record SaveFailed(boolean isForPeer, String reason,
            String explanation) implements MemberProblem {}

    /** The member cannot set its old data aside, or gets no snapshot. The explanation suits any program. */
    record RepairWaits(String kind, String explanation) implements MemberProblem {}

    record DiskHangs(String explanation) implements MemberProblem {}

    record LogUnreadable(String explanation) implements MemberProblem {}

    /** Either a call of the state machine hangs, or no apply thread is free. */
    record ApplyWaits(boolean hangs, String explanation) implements MemberProblem {}

    record MembersDiffer(String explanation) implements MemberProblem {}

    record OlderPeers(String explanation) implements MemberProblem {}
}
