// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.group;

import io.jangada.raft.DropReason;
import io.jangada.raft.LocalEvent;
import io.jangada.raft.RoleName;
import io.jangada.raft.SoftState;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.loops.LogLevels;
import io.jangada.raftnode.loops.Loggers;
import io.jangada.raftnode.peers.PeerHealth;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of one group on this member, beside its core and its log: leader, members, disks and sleep. It has the shape of the core.
 * {@link #step} takes an event, publishes a {@link GroupStatus}, and returns the effects for the caller to perform. It calls no other part.
 *
 * <p>Only the node loop calls {@link #step}. The other methods are thread-safe.
 */
public final class Group {
    private static final Logger LOGGER = Loggers.named("membership.Standing");

    private final GroupConfig config;
    private final long memberId;
    private final LogLevels levels;
    private final FullDisks disks;
    private final ApplyHealth apply;
    private long term;
    private RoleName role = RoleName.FOLLOWER;
    private long leader;
    private long servedTerm;
    private AppliedMembership membership;
    private Map<Long, Integer> priorities = Map.of();
    private boolean isRemoved;
    private boolean votes;
    private boolean isLogFull;
    private boolean isStateFull;
    private boolean isBacklogFull;
    private @Nullable DropReason refusal;
    private boolean isAsleep;
    private boolean hasHeardRival;
    private OptionalLong unreadableNanos = OptionalLong.empty();
    private boolean isStopped;
    private @Nullable Throwable failure;

    /** Written by the node loop after each event, read by all. */
    private volatile GroupStatus status;

    /** A follower in {@code term} that knows no leader, and does not vote yet. */
    public Group(GroupConfig config, long memberId, long term, AppliedMembership membership,
            PeerHealth health, LogLevels levels) {
        this.config = config;
        this.memberId = memberId;
        this.term = term;
        this.membership = membership;
        this.levels = levels;
        disks = new FullDisks(memberId, health);
        apply = new ApplyHealth(config.tick());
        isRemoved = membership.lacks(memberId);
        status = currentStatus();
    }

    /** Takes {@code event}, and returns its effects in the order in which to perform them. */
    public List<GroupEffect> step(GroupEvent event) {
        List<GroupEffect> effects = new ArrayList<>();
        switch (event) {
            case GroupEvent.Tick tick -> handleTick(tick, effects);
            case GroupEvent.TermChanged(long now) -> {
                maybeEndLeadership(effects);
                term = now;
            }
            case GroupEvent.TermApplied(long applied) -> maybeBeginLeadership(applied, effects);
            case GroupEvent.ApplyChecked check -> apply.checked(check, status.lacksRoom());
            case GroupEvent.RoleChanged(SoftState state) -> handleRole(state, effects);
            case GroupEvent.MembershipChanged change -> handleMembership(change, effects);
            case GroupEvent.RemovedBy(long peer) -> {
                isRemoved = true;
                effects.add(new GroupEffect.Notify(one -> one.removedBy(peer)));
            }
            case GroupEvent.RecoveryAdvanced(boolean now) -> handleRecovery(now, effects);
            case GroupEvent.PrioritiesSet(Map<Long, Integer> now) -> handlePriorities(now, effects);
            case GroupEvent.LogFull(boolean now) -> handleDisks(now, isStateFull, effects);
            case GroupEvent.StateFull(boolean now) -> handleDisks(isLogFull, now, effects);
            case GroupEvent.Overloaded ignored -> apply.refused();
            case GroupEvent.SleepChanged(boolean now) -> isAsleep = now;
            case GroupEvent.RivalHeard ignored -> hasHeardRival = true;
            case GroupEvent.ReadFailed(long nanos) -> unreadableNanos = OptionalLong.of(nanos);
            case GroupEvent.Stopped stopped -> {
                isStopped = true;
                failure = stopped.failure();
                servedTerm = 0; // Observers reports this with the stop.
                role = RoleName.FOLLOWER;
                leader = leader == memberId ? 0 : leader;
                effects.add(new GroupEffect.Rebalance());
                effects.add(new GroupEffect.SendReport());
            }
        }
        status = currentStatus();
        return effects;
    }

    private void handleTick(GroupEvent.Tick tick, List<GroupEffect> effects) {
        if (apply.tick(tick.now(), tick.core())) {
            effects.add(new GroupEffect.GiveUpLeadership(true));
        }
        // A burst also pushes unapplied entries out of memory, and must not count as a full disk.
        if (isBacklogFull != (apply.isBehind() && tick.isLogOverLimit())) {
            isBacklogFull = !isBacklogFull;
            effects.add(new GroupEffect.Introduce());
            if (isBacklogFull) {
                LOGGER.log(level(Level.WARNING, "the state machine lags"),
                        "the state machine lags, and the log is at its limit on the disk group="
                                + id());
            }
        }
        decideOnDisks(effects);
    }

    private void handleRole(SoftState state, List<GroupEffect> effects) {
        long inTerm = term;
        if (state.role() != RoleName.LEADER) {
            maybeEndLeadership(effects);
        }
        if (state.leader() != leader) {
            leader = state.leader();
            LOGGER.log(level(Level.INFO, "leader changed"),
                    "leader changed group={0,number,#} member={1} leader={2} term={3}", id(),
                    Long.toHexString(memberId), Long.toHexString(leader), term);
            effects.add(new GroupEffect.FollowLeader(leader));
            effects.add(new GroupEffect.Rebalance());
            effects.add(new GroupEffect.Notify(one -> one.leaderChanged(state.leader(), inTerm)));
            decideOnDisks(effects);
            if (leader == memberId && apply.state().mustNotLead()) { // Raft's elections look only at the logs.
                effects.add(new GroupEffect.GiveUpLeadership(false));
            }
        }
        if (state.role() != role) {
            role = state.role();
            effects.add(new GroupEffect.Notify(one -> one.roleChanged(state.role(), inTerm)));
        }
    }

    private void maybeBeginLeadership(long appliedTerm, List<GroupEffect> effects) {
        if (role == RoleName.LEADER && appliedTerm == term && servedTerm == 0) {
            servedTerm = term;
            effects.add(new GroupEffect.Notify(one -> one.leadershipBegan(appliedTerm)));
        }
    }

    private void maybeEndLeadership(List<GroupEffect> effects) {
        long ended = servedTerm;
        if (ended != 0) {
            servedTerm = 0;
            effects.add(new GroupEffect.Notify(one -> one.leadershipEnded(ended)));
        }
    }

    private void handleMembership(GroupEvent.MembershipChanged change, List<GroupEffect> effects) {
        boolean wasVoter = membership.confState().voters().contains(memberId);
        membership = AppliedMembership.of(change.index(), change.confState());
        isRemoved = membership.lacks(memberId);
        effects.add(new GroupEffect.UpdatePeers(change, isRemoved
                || (votes && wasVoter && !change.confState().voters().contains(memberId))));
        effects.add(new GroupEffect.Rebalance());
    }

    private void handleRecovery(boolean now, List<GroupEffect> effects) {
        if (votes != now) {
            votes = now;
            effects.add(new GroupEffect.StepCore(new LocalEvent.Abstain(!votes)));
        }
        effects.add(new GroupEffect.SendReport());
    }

    private void handlePriorities(Map<Long, Integer> now, List<GroupEffect> effects) {
        if (!now.equals(priorities)) {
            priorities = now;
            effects.add(new GroupEffect.Rebalance());
        }
    }

    private void handleDisks(boolean log, boolean state, List<GroupEffect> effects) {
        isLogFull = log;
        isStateFull = state;
        effects.add(new GroupEffect.Introduce());
        decideOnDisks(effects);
    }

    private void decideOnDisks(List<GroupEffect> effects) {
        boolean isFull = isLogFull || isStateFull || isBacklogFull;
        boolean hasRefused = refusal != null;
        refusal = leader == memberId
                ? disks.lead(isFull, membership, effects)
                : disks.follow(isFull);
        if (hasRefused != (refusal != null)) {
            effects.add(new GroupEffect.Notify(one -> one.diskFull(!hasRefused)));
        }
    }

    private GroupStatus currentStatus() {
        return new GroupStatus(term, role, leader, servedTerm, membership, priorities, isRemoved,
                votes,
                isLogFull || isStateFull, isBacklogFull, Optional.ofNullable(refusal),
                isStopped ? ApplyState.KEEPS_UP : apply.state(), isAsleep, hasHeardRival,
                unreadableNanos, isStopped,
                Optional.ofNullable(failure));
    }

    public GroupStatus status() {
        return status;
    }

    public GroupConfig config() {
        return config;
    }

    /** The number of the group. */
    public long id() {
        return config.group();
    }

    /** This member's ID. */
    public long memberId() {
        return memberId;
    }

    /** Whether this member is the leader. */
    public boolean leads() {
        return status.leader() == memberId;
    }

    /** Whether the state needs no ticks. A leader that refuses commands checks at each tick whether a peer has returned. */
    public boolean isIdle() {
        return status.keepsUp() && (!leads() || status.refusal().isEmpty());
    }

    /** The members, in a new sorted set. Until this member knows them, those of its configuration. */
    public Set<Long> members() {
        Set<Long> members = AppliedMembership.ids(status.confState());
        if (members.isEmpty()) {
            config.members().forEach(one -> members.add(one.id()));
        }
        return members;
    }

    /** Calls {@link LogLevels#of} for this group. */
    public Level level(Level level, String event) {
        return levels.of(level, event, id());
    }
}
