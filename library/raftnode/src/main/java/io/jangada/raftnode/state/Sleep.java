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
import java.util.function.BooleanSupplier;

/**
 * Decides at each tick whether this member of an idle group may <em>sleep</em>: stop ticking, and so stop sending and expecting
 * Raft heartbeats. Other multi-Raft systems call this quiescence or hibernation.
 *
 * <h2>The problem</h2>
 *
 * The Raft heartbeats of thousands of idle groups would flood the hosts (ADR 24). But a leader cannot simply fall silent, because
 * its followers could not tell an idle leader from a dead one.
 *
 * <p>So the hosts detect failures on behalf of all their groups. Two hosts send each other one <em>host heartbeat</em> four times
 * per election timeout. Each host also keeps a table for each peer, with one {@link Row} per shared group:
 *
 * <pre>
 * LEADS(term)    my member is the leader in this term
 * FOLLOWS(term)  my member needs no Raft heartbeats, because its leader's host reports LEADS for this term
 * WAITS          my member needs Raft heartbeats: it knows no live leader, may not vote yet, or missed a commit index
 * ABSENT         the group is not running here, or has lost its data and is queued for repair behind other groups
 * </pre>
 *
 * A changed row is sent within milliseconds, and resent until the peer confirms it. Unchanged rows are not sent, so a heartbeat
 * between idle hosts has the same size for any number of groups. If a host exits, or is silent for an election timeout, its
 * peers read all its rows as {@code ABSENT}.
 *
 * <h2>An example</h2>
 *
 * Group 7 runs on hosts A, B and C.
 * <ol>
 * <li>A wins the election for term 5, and reports {@code LEADS(5)}.
 * <li>B and C apply their logs, and see A's row. They report {@code FOLLOWS(5)} and stop ticking, which stops their election
 *     timers. A sees both rows, knows that both have its whole log, and stops ticking too. The group now sends nothing.
 * <li>A client proposes a command on A. The proposal wakes A, and A's append wakes B and C. A still leads in term 5, so there is
 *     no election. Each member sleeps again at its first tick after the work is done. No row has changed.
 * <li>A loses power. After an election timeout without host heartbeats, B and C read A's row as {@code ABSENT}, which wakes them.
 * <li>B and C {@linkplain #countSilence add the silent time} to their election timers, so that they need not wait a second
 *     timeout. B wins term 6. Both then sleep again, because they are a majority and A is absent.
 * <li>A restarts, and reports {@code WAITS}. That wakes B, which sends A the missing entries. All three sleep again.
 * </ol>
 *
 * <h2>The rule</h2>
 *
 * Each member decides for itself; there is no sleep message, wake message or idle timeout. The member must have applied its whole
 * log, and must have no pending work that needs ticks, such as a proposal, a read or a leadership transfer. In addition:
 * <ul>
 * <li>A <b>leader</b> sleeps if the members that are not absent form a majority, and each of those peers reports
 *     {@code FOLLOWS} for this term and has the whole log. So a lagging follower keeps it awake, but a dead one does not.
 * <li>A <b>follower</b> sleeps if its own row is {@code FOLLOWS}.
 * <li>A member <b>without a leader</b> sleeps only if it could not win an election: it may not vote, or it needs other votes
 *     and all its peers are absent.
 * </ul>
 * A member that is queued for repair sleeps even with unapplied entries. The leader wakes it when the repair starts.
 *
 * <p>A member wakes on any Raft message, and on any other event or task in its {@link Inbox} that is not quiet. It also wakes
 * when a peer's row changes, except that a follower ignores the rows of other followers. A follower can be awake while its leader
 * sleeps. As long as the leader's row is {@code LEADS}, this class then resets the follower's election timer.
 *
 * <h2>Safety and limits</h2>
 *
 * To Raft, a sleeping member is a member with a slow clock, which Raft tolerates. A row never counts as a vote, as an
 * acknowledgement or as the confirmation of a read. So a wrong row can only delay an election or cause a needless one.
 * <ul>
 * <li>A leader's read lease is measured by the clock, not in ticks, and host heartbeats do not renew it. It expires during sleep,
 *     and the next linearizable read needs a round trip to a quorum.
 * <li>A sleeping leader that is partitioned must first notice the silence, so it steps down up to one election timeout later than
 *     a ticking leader. It cannot commit anything meanwhile.
 * <li>A host sends host heartbeats only once it has a second group, or a peer sends them. So the etcd server, which has one group,
 *     never sleeps. A peer whose release has no host heartbeats always counts as {@code WAITS}, and keeps its leader awake.
 * </ul>
 *
 * <h2>The classes</h2>
 *
 * This class computes the member's row and applies the rule. {@code OwnRows} passes the row to {@link Heartbeats}, which has one
 * {@code HeartbeatExchange} per peer to send rows and detect silence. Each {@link GroupPart} reports whether it has pending work.
 * The {@link Inbox} stops and restarts the ticks.
 *
 * <p>Belongs to the node loop, unless a method says otherwise.
 */
public final class Sleep implements GroupPart {
    private final Group group;
    private final BooleanSupplier isRepairQueued;
    private final PeerHealth health;
    private final Heartbeats heartbeats;
    private final Core core;
    private final OwnRows rows;
    /** The ticks that the core has counted since the last message of its leader. */
    private long unheardTicks;
    /** The time of the first tick after that message, or of the start. */
    private long heardNanos;
    /** The ticks on a follower's election timer. */
    private long timerTicks;
    /** Set by the network's threads, cleared at each tick. */
    private volatile boolean hasHeardLeader;

    /** @param isRepairQueued whether this member has lost data, and other groups recover first */
    public Sleep(Group group, Heartbeats heartbeats, BooleanSupplier isRepairQueued) {
        this.group = group;
        this.isRepairQueued = isRepairQueued;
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
     * @param isIdle whether no part of the group outside the core waits for ticks
     */
    public boolean sleepOrTick(boolean isIdle) {
        noteHeard();
        if (!heartbeats.isOn()) {
            core.node().tick();
            return false;
        }
        BasicStatus status = core.basicStatus();
        Row own = ownRow(status);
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

    private Row ownRow(BasicStatus status) {
        if (status.softState().role() == RoleName.LEADER) {
            return Row.leads(core.term());
        }
        if (isRepairQueued.getAsBoolean()) {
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

    /* The heartbeat that stands in for a sleeping leader's commits nothing and confirms no read. It only resets the election timer. */
    private void tickCore() {
        unheardTicks++;
        timerTicks++;
        if (timerTicks > group.config().electionTimeoutTicks() / 2 && isLeaderAlive()) {
            timerTicks = 1;
            core.node().step(
                    new Message.Heartbeat(core.leader(), group.memberId(), core.term(), 0, 0));
        }
        core.node().tick();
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
            core.countSleptTick();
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
