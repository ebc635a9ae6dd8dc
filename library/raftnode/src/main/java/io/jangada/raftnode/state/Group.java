// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.DropReason;
import io.jangada.raft.LocalEvent;
import io.jangada.raft.RoleName;
import io.jangada.raft.SoftState;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.node.Node;
import io.jangada.raft.tracker.ProgressState;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.StateComparison;
import io.jangada.raftnode.loops.LogLevels;
import io.jangada.raftnode.peers.PeerHealth;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The state that all parts of a group share: time, leader, members, disks and sleep. After each change it publishes a
 * {@link GroupStatus}, and only then tells its {@link Listener}, the core and the observers.
 *
 * <p>Only the node loop changes it, unless a method says otherwise. Any thread may read it, except through {@link #core} and {@link #health}.
 */
public final class Group {
    private static final Logger LOGGER = System.getLogger(Group.class.getName());

    /** Passes the group's changes on to its parts and its host. */
    public interface Listener {
        /** 0 stands for no leader. */
        void leaderChanged(long leader);

        /** A peer has confirmed that this member was removed. */
        void removed();

        /** Lets another member lead, if one can. */
        void giveUpLeadership();

        /** Lets a member with a quicker state machine lead, if a majority keeps up. */
        void giveWayToQuicker();

        /** Lets the balancer plan its transfers of this group again. */
        void rebalance();

        /** Sends the peers an introduction now. */
        void announce();

        /** Sends the peers this group's report for recovery, if it has changed. */
        void report();
    }

    private final GroupConfig config;
    private final long memberId;
    private final LogLevels levels;
    private final FullDisks disks;
    private final ApplyHealth apply;
    private final Core core;
    private final PeerHealth health;
    private final SkippedEntries skipped;
    private final OwnHistory history;
    private final Clock clock;
    private final Supplier<Listener> listener;
    private final Observers observers = new Observers(this);
    private final Laziness laziness = new Laziness();
    private final AtomicBoolean isStopping = new AtomicBoolean();
    /** Written and read by any thread. */
    private volatile boolean advisesDeclareNew = true;
    private long now;
    private long requestTick;
    private long term;
    private RoleName role = RoleName.FOLLOWER;
    private long leader;
    private long servedTerm;
    private AppliedMembership membership;
    private Map<Long, Integer> priorities = Map.of();
    private boolean isRemoved;
    /** Written by the node loop, read by any thread. */
    private volatile boolean isRemovalConfirmed;
    private boolean votes;
    private boolean isLogFull;
    private boolean isStateFull;
    private boolean isBacklogFull;
    private @Nullable DropReason refusal;
    private boolean isAsleep;
    private boolean hasHeardRival;
    private OptionalLong unreadableNanos = OptionalLong.empty();
    private long firstIndex;
    private boolean isUnelectable;
    private @Nullable StateComparison difference;
    private boolean isStopped;
    private @Nullable Throwable failure;

    /** Written by the node loop after each change, read by all. */
    private volatile GroupStatus status;
    /** Written by the state machine's thread, read by all. */
    private volatile boolean isThrottled;

    /** A follower in {@code term} that knows no leader, and does not vote yet. For {@code standIn}, see {@link SkippedEntries#standIn}. */
    public Group(GroupConfig config, long memberId, Core core, long term, AppliedState applied,
            PeerHealth health, OwnHistory history, UnaryOperator<Entry> standIn, Clock clock,
            LogLevels levels, Supplier<Listener> listener) {
        this.config = config;
        this.health = health;
        this.history = history;
        this.clock = clock;
        this.listener = listener;
        this.levels = levels;
        this.core = core;
        this.memberId = memberId;
        skipped = new SkippedEntries(config.skippedEntries(), standIn, applied.index());
        membership = AppliedMembership.of(applied.index(), applied.confState());
        this.term = term;
        disks = new FullDisks(memberId, health);
        apply = new ApplyHealth(config.tick());
        isRemoved = membership.lacks(memberId);
        status = currentStatus();
    }

    /** Lets a tick pass. {@code isLogOverLimit}: the log is above its limit on the disk, and has unapplied entries of this group only there. */
    public void tick(boolean isLogOverLimit) {
        now++;
        requestTick += isThrottled ? 0 : 1;
        boolean isTooSlow = apply.tick(now, core.basicStatus());
        boolean wasBacklogFull = isBacklogFull;
        // A burst also pushes unapplied entries out of memory, and must not count as a full disk.
        isBacklogFull = apply.isBehind() && isLogOverLimit;
        if (isBacklogFull && !wasBacklogFull) {
            LOGGER.log(level(Level.WARNING, "the state machine lags"),
                    "the state machine lags, and the log is at its limit on the disk group=" + id()
                            + " hint=\"this member acts as if its disk were full until the state machine catches up\"");
        }
        decideOnDisks();
        GroupStatus before = publish();
        if (isTooSlow) {
            listener.get().giveWayToQuicker();
        }
        if (isBacklogFull != wasBacklogFull) {
            announce();
        }
        actOnDisks(before);
    }

    public void termChanged(long next) {
        servedTerm = 0;
        term = next;
        maybeTellLeadershipEnded(publish());
    }

    /** Follows the core to another leader or role. */
    public void roleChanged(SoftState state) {
        boolean isNewLeader = state.leader() != leader;
        leader = state.leader();
        role = state.role();
        servedTerm = role == RoleName.LEADER ? servedTerm : 0;
        if (isNewLeader) {
            LOGGER.log(level(Level.INFO, "leader changed"),
                    "leader changed group={0,number,#} member={1} leader={2} term={3}", id(),
                    Long.toHexString(memberId), Long.toHexString(leader), term);
            decideOnDisks();
        }
        GroupStatus before = publish();
        maybeTellLeadershipEnded(before);
        if (isNewLeader) {
            listener.get().leaderChanged(leader);
            listener.get().rebalance();
            observers.tell(one -> one.leaderChanged(leader, term));
            actOnDisks(before);
            if (leader == memberId && apply.state().mustNotLead()) { // Raft's elections look only at the logs.
                listener.get().giveUpLeadership();
            }
        }
        if (role != before.role()) {
            observers.tell(one -> one.roleChanged(role, term));
        }
    }

    /** Records that the state machine has applied an entry of {@code appliedTerm}, and so all entries of earlier terms. */
    public void termApplied(long appliedTerm) {
        if (role == RoleName.LEADER && appliedTerm == term && servedTerm == 0) {
            servedTerm = term;
            publish();
            observers.tell(one -> one.leadershipBegan(appliedTerm));
        }
    }

    private void maybeTellLeadershipEnded(GroupStatus before) {
        if (before.servedTerm() != 0 && servedTerm == 0) {
            observers.tell(one -> one.leadershipEnded(before.servedTerm()));
        }
    }

    /** Returns whether the group moves away from this host: this member is removed, or gives up its vote. */
    public boolean membershipChanged(long index, ConfState next) {
        boolean wasVoter = membership.confState().voters().contains(memberId);
        membership = AppliedMembership.of(index, next);
        isRemoved = membership.lacks(memberId);
        isRemovalConfirmed &= isRemoved;
        publish();
        listener.get().rebalance();
        return isRemoved || (votes && wasVoter && !next.voters().contains(memberId));
    }

    /** Accepts the report of {@code peer} that the group lacked this member at {@code index}, unless this member knows better. */
    public void removalReported(long peer, long index) {
        boolean isOutdated = membership.index() == 0 || (index != 0 && index < membership.index());
        if (isRemoved || !isOutdated) {
            removedBy(peer);
        }
    }

    /** Lets only this member's own log say whether it was removed. */
    public void dropRemovalReport() {
        isRemovalConfirmed = false;
        isRemoved = membership.lacks(memberId);
        publish();
    }

    /** Whether a peer has confirmed the removal. The log alone may show an old one, after which this member has returned. Any thread. */
    public boolean isRemovalConfirmed() {
        return isRemovalConfirmed;
    }

    public void removedBy(long peer) {
        isRemoved = true;
        isRemovalConfirmed = true;
        publish();
        listener.get().removed();
        observers.tell(one -> one.removedBy(peer));
    }

    public void votingRightChanged(boolean mayVote) {
        votes = mayVote;
        if (publish().votes() != mayVote) {
            node().step(new LocalEvent.Abstain(!mayVote));
        }
        listener.get().report();
    }

    public void prioritiesSet(Map<Long, Integer> next) {
        if (!next.equals(priorities)) {
            priorities = next;
            publish();
            listener.get().rebalance();
        }
    }

    public void logFull(boolean isFull) {
        disksChanged(isFull, isStateFull);
    }

    public void stateFull(boolean isFull) {
        disksChanged(isLogFull, isFull);
    }

    private void disksChanged(boolean log, boolean state) {
        isLogFull = log;
        isStateFull = state;
        decideOnDisks();
        GroupStatus before = publish();
        announce();
        actOnDisks(before);
    }

    private void decideOnDisks() {
        boolean isFull = isLogFull || isStateFull || isBacklogFull;
        refusal = leader == memberId ? disks.lead(isFull, membership) : disks.follow(isFull);
    }

    private void actOnDisks(GroupStatus before) {
        disks.tellCore(node(), membership.index());
        if (refusal == DropReason.TRANSFER_IN_PROGRESS) {
            listener.get().giveUpLeadership();
        }
        if (before.refusal().isPresent() != (refusal != null)) {
            observers.tell(one -> one.diskFull(refusal != null));
        }
    }

    /** Sends the peers an introduction now, because something has changed that they wait for. */
    public void announce() {
        listener.get().announce();
    }

    public void applyChecked(GroupEvent.ApplyChecked check, boolean isRestoring) {
        apply.checked(check, isRestoring, status.lacksRoom(),
                check.waited().saveChecks() > 0 && owesSnapshot());
        publish();
    }

    private boolean owesSnapshot() {
        return core.status().progress().entrySet().stream()
                .anyMatch(peer -> health.isReachable(peer.getKey())
                        && (peer.getValue().state() == ProgressState.SNAPSHOT
                                || peer.getValue().next() < firstIndex));
    }

    /** Records that this leader has refused a proposal at {@code RaftConfig.maxUncommittedBytes}. */
    public void overloaded() {
        apply.refused();
    }

    /** Records whether the state machine's storage holds its writes back on purpose. The state machine's thread. */
    public void throttled(boolean isNow) {
        isThrottled = isNow;
    }

    public void asleep(boolean isNow) {
        isAsleep = isNow;
        publish();
    }

    public void logBeginsAt(long index) {
        firstIndex = index;
        publish();
    }

    /** Records that the disk has failed to give old entries back. */
    public void readFailed() {
        unreadableNanos = OptionalLong.of(nanos());
        publish();
    }

    /** Records that this member leads alone, and has heard the leader of another group of its number. */
    public void rivalHeard() {
        hasHeardRival = true;
        publish();
    }

    /** Whether log lines may advise {@code RaftHost.declareNew}. The server's operators cannot call it. Any thread. */
    public boolean advisesDeclareNew() {
        return advisesDeclareNew;
    }

    /** See {@link #advisesDeclareNew}. Any thread. */
    public void omitDeclareNewAdvice() {
        advisesDeclareNew = false;
    }

    public void unelectable(boolean isNow) {
        isUnelectable = isNow;
        publish();
    }

    /** Records the last difference between the members; null if all agree. */
    public void membersDiffer(@Nullable StateComparison found) {
        difference = found;
        publish();
    }

    /** Returns true for the first caller, which must stop the group. Any thread. */
    public boolean maybeBeginStop() {
        return isStopping.compareAndSet(false, true);
    }

    public void stopped(@Nullable Throwable cause) {
        isStopped = true;
        failure = cause;
        servedTerm = 0; // Observers reports this with the stop.
        role = RoleName.FOLLOWER;
        leader = leader == memberId ? 0 : leader;
        publish();
        listener.get().rebalance();
        listener.get().report();
    }

    /** Returns the status that it replaces. */
    private GroupStatus publish() {
        GroupStatus before = status;
        status = currentStatus();
        return before;
    }

    private GroupStatus currentStatus() {
        return new GroupStatus(term, role, leader, servedTerm, membership, priorities, isRemoved,
                votes,
                isLogFull || isStateFull, isBacklogFull, Optional.ofNullable(refusal),
                isStopped ? ApplyState.KEEPS_UP : apply.state(), isAsleep, hasHeardRival,
                unreadableNanos, requestTick, firstIndex, isUnelectable,
                Optional.ofNullable(difference), isStopped, Optional.ofNullable(failure));
    }

    public GroupStatus status() {
        return status;
    }

    public GroupConfig config() {
        return config;
    }

    public Core core() {
        return core;
    }

    /** The queues in front of the core. */
    public Node node() {
        return core.node();
    }

    public PeerHealth health() {
        return health;
    }

    public Observers observers() {
        return observers;
    }

    public Laziness laziness() {
        return laziness;
    }

    public SkippedEntries skipped() {
        return skipped;
    }

    public OwnHistory history() {
        return history;
    }

    public boolean isThrottled() {
        return isThrottled;
    }

    /** Whether the group has stopped, or is stopping. */
    public boolean isStopped() {
        return isStopping.get();
    }

    /** The number of ticks so far. It stands still while the group sleeps. Node loop. */
    public long now() {
        return now;
    }

    /** The time by the host's clock. */
    public long nanos() {
        return clock.nanos();
    }

    /** The number of ticks in {@code nanos}, rounded up; at least 1. */
    public long ticksIn(long nanos) {
        return Math.max(1, Math.ceilDiv(nanos, config.tick().toNanos()));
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

    /** The fields that name this member in a log line, each after a space. */
    public String logFields() {
        return " group=" + id() + " member=" + Long.toHexString(memberId);
    }

    /** Calls {@link LogLevels#of} for this group. */
    public Level level(Level level, String event) {
        return levels.of(level, event, id());
    }
}
