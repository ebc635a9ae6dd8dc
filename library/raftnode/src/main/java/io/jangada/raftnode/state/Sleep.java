// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.BasicStatus;
import io.jangada.raft.RoleName;
import io.jangada.raft.model.Message;
import io.jangada.raft.tracker.Progress;
import io.jangada.raftnode.peers.Heartbeats;
import io.jangada.raftnode.peers.PeerHealth;
import io.jangada.raftnode.protocol.internal.Row;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Decides at each tick whether this member of a group may stop ticking (ADR 24). The member must have no open work, and must have applied
 * its whole log. The rest depends on its role:
 *
 * <pre>
 * a leader          a majority follows it, and each peer that runs the group follows it and has its whole log
 * a follower        its leader's host is alive, and says that it leads in this term
 * without a leader  it cannot win an election: it may not vote, or no peer runs the group
 * </pre>
 *
 * <p>Most events wake the group, and so does a change of a {@link Row} on which its sleep depends. Safety does not depend on this class. To the core,
 * sleep is only a slow clock, and leases do not count ticks.
 *
 * <p>Belongs to the node loop, unless a method says otherwise.
 */
public final class Sleep implements GroupPart {
    private final Group group;
    private final Consumer<GroupEffect> effects;
    private final PeerHealth health;
    private final Heartbeats heartbeats;
    private final CoreView core;
    private final OwnRows rows;
    /** The ticks that the core has counted since the last message of its leader. */
    private long unheardTicks;
    /** The time of the first tick after that message, or of the start. */
    private long heardNanos;
    /** The ticks on a follower's election timer. */
    private long timerTicks;
    /** Set by the network's threads, cleared at each tick. */
    private volatile boolean hasHeardLeader;

    public Sleep(Group group, Consumer<GroupEffect> effects, Heartbeats heartbeats) {
        this.group = group;
        this.effects = effects;
        health = group.health();
        this.heartbeats = heartbeats;
        core = group.core();
        rows = new OwnRows(group, heartbeats);
    }

    @Override
    public void start() {
        heardNanos = group.nanos();
        if (heartbeats.isOn()) {
            rows.tell(Row.WAITS);
        }
    }

    @Override
    public void stop() {
        rows.withdraw();
    }

    /** Notes a message for the core. The network's threads. */
    public void received(Message message) {
        if (!hasHeardLeader && (message instanceof Message.AppendRequest
                || message instanceof Message.Heartbeat)) {
            hasHeardLeader = true;
        }
    }

    /**
     * Returns true if the group may sleep. Otherwise gives the core a tick.
     *
     * @param isRepairQueued whether this member has lost data, and other groups recover first
     * @param isIdle whether no part of the group outside the core waits for ticks
     */
    public boolean sleepOrTick(boolean isRepairQueued, boolean isIdle) {
        noteHeard();
        if (!heartbeats.isOn()) {
            effects.accept(new GroupEffect.TickCore());
            return false;
        }
        BasicStatus status = core.basicStatus();
        Row own = ownRow(status, isRepairQueued);
        rows.tell(own);
        if (isIdle && (own.isAbsent() || isSettled(status))
                && peersAllowSleep(own, status)) {
            return true;
        }
        tickCore();
        return false;
    }

    private void noteHeard() {
        if (hasHeardLeader) {
            hasHeardLeader = false;
            unheardTicks = 0;
            timerTicks = 0;
            heardNanos = group.nanos();
        }
    }

    private Row ownRow(BasicStatus status, boolean isRepairQueued) {
        if (status.softState().role() == RoleName.LEADER) {
            return Row.leads(core.term());
        }
        if (isRepairQueued) {
            return Row.ABSENT; // The leader wakes this member when it begins the repair.
        }
        // The leader sleeps without knowing whether its last commit index has arrived.
        boolean missesCommit = status.hardState().commit() < status.last().index()
                && unheardTicks > group.config().heartbeatTicks();
        return group.status().votes() && isLeaderAlive() && !missesCommit
                ? Row.follows(core.term())
                : Row.WAITS;
    }

    private boolean isLeaderAlive() {
        return row(core.leader()).equals(Row.leads(core.term()));
    }

    private static boolean isSettled(BasicStatus status) {
        return status.applied() == status.last().index() && status.transferTarget() == 0;
    }

    private boolean peersAllowSleep(Row own, BasicStatus status) {
        return switch (own.state()) {
            case LEADS -> allFollow(status.last().index());
            case FOLLOWS, ABSENT -> true;
            case WAITS -> core.leader() == 0 && (!group.status().votes() || isCutOff());
        };
    }

    private boolean isCutOff() {
        return rows.recipients().stream().noneMatch(health::runsGroup)
                && !group.status().isMajority(this::isSelf);
    }

    private boolean allFollow(long lastIndex) {
        Row follows = Row.follows(core.term());
        for (long peer : rows.members()) {
            if (health.runsGroup(peer) && !row(peer).equals(follows)) {
                return false;
            }
        }
        for (Map.Entry<Long, Progress> member : core.status().progress().entrySet()) {
            if (health.runsGroup(member.getKey()) && member.getValue().match() < lastIndex) {
                return false;
            }
        }
        return group.status().isMajority(health::runsGroup);
    }

    /*
     * A follower may be awake while its leader sleeps. The host's heartbeat then stands for the leader's. The core gets a heartbeat that
     * commits nothing and confirms no read, so it only restarts the election timer.
     */
    private void tickCore() {
        unheardTicks++;
        timerTicks++;
        if (timerTicks > group.config().electionTimeoutTicks() / 2 && isLeaderAlive()) {
            timerTicks = 1;
            effects.accept(new GroupEffect.StepMessage(
                    new Message.Heartbeat(core.leader(), group.memberId(), core.term(), 0, 0)));
        }
        effects.accept(new GroupEffect.TickCore());
    }

    /** Records that the row of {@code peer} has changed. Returns whether that peer is the leader, and has fallen silent. */
    public boolean rowChanged(long peer) {
        rows.peerChanged(peer);
        return peer == core.leader() && row(peer).isAbsent();
    }

    /** Whether the row of {@code peer} does not matter for this member's sleep. */
    public boolean isFellowFollower(long peer) {
        long leader = core.leader();
        return leader != 0 && !isSelf(leader) && peer != leader && rows.members().contains(peer)
                && row(peer).state() != Row.State.LEADS;
    }

    /** Gives the core the ticks that it has slept through since its leader fell silent. Otherwise the election would take a timeout longer. */
    public void countSilence(long leader) {
        noteHeard();
        long silentNanos = Math.min(heartbeats.silentNanos(leader), group.nanos() - heardNanos);
        long silentTicks = Math.min(silentNanos / group.config().tick().toNanos(),
                group.config().electionTimeoutTicks() - 1);
        for (; timerTicks < silentTicks && core.leader() == leader; timerTicks++) {
            effects.accept(new GroupEffect.CountSleptTick());
        }
    }

    /**
     * Whether the group still treats this member as its own: it leads other voters, or a leader has addressed it within an election timeout.
     * A member that starts gives the leader that long.
     */
    public boolean isInTouch() {
        if (group.leads()) {
            return !group.status().isMajority(this::isSelf);
        }
        long timeoutNanos = group.config().tick().toNanos() * group.config().electionTimeoutTicks();
        return hasHeardLeader || isLeaderAlive() || group.nanos() - heardNanos < timeoutNanos;
    }

    /** Whether the hosts exchange rows. Otherwise the group never sleeps. */
    public boolean isPossible() {
        return heartbeats.isOn();
    }

    /** The leader that the core knows, or else a peer that says that it leads; 0 if there is none. */
    public long likelyLeader() {
        if (group.status().leader() != 0) {
            return group.status().leader();
        }
        for (long peer : rows.recipients()) {
            if (row(peer).state() == Row.State.LEADS) {
                return peer;
            }
        }
        return 0;
    }

    private boolean isSelf(long member) {
        return member == group.memberId();
    }

    private Row row(long peer) {
        return heartbeats.row(peer, group.id());
    }
}
