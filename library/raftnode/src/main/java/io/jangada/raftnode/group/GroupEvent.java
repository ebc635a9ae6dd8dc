// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.group;

import io.jangada.raft.BasicStatus;
import io.jangada.raft.SoftState;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.loops.ApplyWaits;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Something that has happened to a {@link Group}. Immutable. */
public sealed interface GroupEvent {
    /**
     * A tick has passed.
     *
     * @param isLogOverLimit whether the log is above its limit on the disk, and has unapplied entries of this group only there
     */
    record Tick(long now, BasicStatus core, boolean isLogOverLimit) implements GroupEvent {}

    /** The core has entered {@code term}. */
    record TermChanged(long term) implements GroupEvent {}

    /** The state machine has applied an entry of {@code term}, and so all entries of earlier terms. */
    record TermApplied(long term) implements GroupEvent {}

    /**
     * The host has checked the progress of the group's apply loop.
     *
     * @param sharesThreads whether the host has other groups
     */
    record ApplyChecked(ApplyWaits.Wait waited, boolean isRestoring,
            boolean sharesThreads) implements GroupEvent {}

    /** The core has another leader or role. */
    record RoleChanged(SoftState state) implements GroupEvent {}

    /** The entry or snapshot at {@code index} has brought a membership, and the addresses {@code told}. */
    record MembershipChanged(long index, ConfState confState, List<Member> told,
            boolean isSnapshot) implements GroupEvent {}

    /** According to {@code peer}, this member was removed. */
    record RemovedBy(long peer) implements GroupEvent {}

    /** Recovery has made a step, and this member may vote or not. */
    record RecoveryAdvanced(boolean votes) implements GroupEvent {}

    /** The application has set the members' priorities. */
    record PrioritiesSet(Map<Long, Integer> byMember) implements GroupEvent {}

    /** The log's disk has become full, or has room again. */
    record LogFull(boolean isFull) implements GroupEvent {}

    /** The state's disk has become full, or has room again. */
    record StateFull(boolean isFull) implements GroupEvent {}

    /** This leader has refused a proposal at {@code RaftConfig.maxUncommittedBytes}. */
    record Overloaded() implements GroupEvent {}

    /** The group has stopped ticking, or ticks again. */
    record SleepChanged(boolean isAsleep) implements GroupEvent {}

    /** This member leads alone, and has heard the leader of another group of its number. */
    record RivalHeard() implements GroupEvent {}

    /** The disk has failed to give old entries back. */
    record ReadFailed(long nanos) implements GroupEvent {}

    /** The group has stopped. Without a failure, the application has stopped it. */
    record Stopped(@Nullable Throwable failure) implements GroupEvent {}
}
