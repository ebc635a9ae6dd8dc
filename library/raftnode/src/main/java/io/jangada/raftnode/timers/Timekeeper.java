// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.timers;

import io.jangada.raft.model.Message;
import io.jangada.raftnode.loops.RunningClock;
import io.jangada.raftnode.peers.Heartbeats;
import io.jangada.raftnode.proposals.Proposals;
import io.jangada.raftnode.sessions.SessionCommand;
import io.jangada.raftnode.sessions.SessionSetup;
import io.jangada.raftnode.sessions.TimerTable;
import io.jangada.raftnode.state.Alarm;
import io.jangada.raftnode.state.AppliedIndex;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Puts the group's time into the log, and lets its timers fire. It acts only on the leader, and only once the state has used the time.
 *
 * <h2>The time</h2>
 *
 * The time is the sum of all {@link SessionCommand.Elapsed} entries. Each has what the leader's {@link LeaderClock} has counted since its last
 * one. So the time never goes back, no two members compare clocks, and a new leader need not know the time. A committed entry of an old leader
 * was appended before the next one was elected, so no moment counts twice. What a leader has counted and not committed is lost.
 *
 * <p>The leader logs the time ahead of each batch of proposals, after that batch has arrived. Later entries then have only time that has
 * passed since, apart from less than a millisecond. That is why a timer is never early, even for the client that has set it. The leader also
 * logs the time before it fires timers, and before a transfer.
 *
 * <h2>The timers</h2>
 *
 * Without proposals, the leader logs the time when the next timer is due, and then one {@link SessionCommand.Fire} for each due timer. To
 * lose little in a failover, it also logs the time after a tenth of the remaining wait. A new leader does so sooner, each time its tenure has
 * doubled; otherwise hourly failovers would starve a daily timer. Such entries are at least an election timeout apart, and the group sleeps in
 * between.
 *
 * <p>Belongs to the node loop.
 */
public final class Timekeeper implements GroupPart {
    private static final Logger LOGGER = System.getLogger(Timekeeper.class.getName());

    private final Group group;
    private final SessionSetup sessions;
    private final Proposals<?> proposals;
    private final AppliedIndex applied;
    private final RunningClock runningClock;
    private final Heartbeats heartbeats;
    private final Alarm alarm;
    /** Null unless this member keeps the time. */
    private @Nullable LeaderClock clock;
    /** The indexes of this leader's last entries of both kinds. */
    private long elapsedIndex;
    private long fireIndex;
    private boolean hasWarned;

    public Timekeeper(Group group, Inbox inbox, SessionSetup sessions, Proposals<?> proposals,
            AppliedIndex applied, RunningClock runningClock, Heartbeats heartbeats) {
        this.group = group;
        this.sessions = sessions;
        this.proposals = proposals;
        this.applied = applied;
        this.runningClock = runningClock;
        this.heartbeats = heartbeats;
        alarm = new Alarm(group, inbox, this::advance);
    }

    /** Notes a peer's message, which the core gets next. */
    public void received(Message message) {
        if (clock != null && message.term() == clock.term()) {
            clock.heard(message.from());
        }
    }

    /** Logs the time, because the core is about to get proposals or a request for a transfer. */
    public void beforeProposals() {
        LeaderClock own = sampledClock();
        if (own != null) {
            logElapsed(own);
        }
    }

    @Override
    public void tick(long nowTick) {
        advance();
    }

    /** Logs what is due by the applied state, or sets the alarm for it. */
    public void advance() {
        LeaderClock own = sampledClock();
        long appliedIndex = applied.index(); // The outlook is published before the index.
        TimerTable.Outlook outlook = sessions.outlook();
        if (own == null || outlook == null) {
            return;
        }
        if (outlook.dueCount() > 0) {
            if (appliedIndex >= fireIndex && group.status().refusal().isEmpty()) {
                logElapsed(own); // A timer may set another one.
                logFires(outlook.dueCount());
            }
        } else if (outlook.remainingMillis() != Long.MAX_VALUE && appliedIndex >= elapsedIndex) {
            long delayNanos = own.nanosUntil(unloggedNanosMax(own, outlook));
            if (delayNanos > 0) {
                alarm.setWithin(delayNanos);
            } else {
                logElapsed(own);
                group.core().runSoon();
            }
        }
    }

    private long unloggedNanosMax(LeaderClock own, TimerTable.Outlook outlook) {
        long remainingNanos = TimeUnit.MILLISECONDS.toNanos(outlook.remainingMillis());
        long timeoutNanos = group.config().tick().toNanos() * group.config().electionTimeoutTicks();
        return Math.min(remainingNanos,
                Math.max(timeoutNanos, Math.min(remainingNanos / 10, own.tenureNanos() / 2)));
    }

    /* If the core refuses the entry, its time is dropped. In a later entry, it would count for timers that were set after it had passed. */
    private void logElapsed(LeaderClock own) {
        long millis = own.takeMillis();
        if (millis > 0) {
            elapsedIndex = Math.max(elapsedIndex, group.core().appendAsLeader(group.memberId(),
                    List.of(proposals.sealForClock(new SessionCommand.Elapsed(millis)))));
        }
    }

    private void logFires(int count) {
        fireIndex = group.core().appendAsLeader(group.memberId(), Stream
                .generate(() -> proposals.sealForClock(new SessionCommand.Fire())).limit(count)
                .toList());
        group.core().runSoon();
    }

    /** This leader's clock, which has counted up to now; null if this member keeps no time. */
    private @Nullable LeaderClock sampledClock() {
        TimerTable.Outlook outlook = sessions.outlook();
        if (outlook == null || group.core().leader() != group.memberId()) {
            clock = null;
            return null;
        }
        if (clock == null || clock.term() != group.core().term()) {
            clock = mustWait(outlook)
                    ? null
                    : new LeaderClock(group, runningClock, heartbeats, outlook.nowMillis() > 0);
            elapsedIndex = 0;
            fireIndex = 0;
        }
        if (clock != null) {
            clock.sample();
        }
        return clock;
    }

    /* The first entry of the clock would stop an older member. After that entry, waiting would help nobody. */
    private boolean mustWait(TimerTable.Outlook outlook) {
        if (outlook.nowMillis() > 0 || !proposals.isAnyTooOldForClock()) {
            return false;
        }
        if (!hasWarned) {
            hasWarned = true;
            LOGGER.log(group.level(Level.WARNING, "the group's time stands still"),
                    "the group's time stands still, and its timers do not fire, until all members are upgraded"
                            + group.logFields());
        }
        alarm.setWithin(group.config().tick().toNanos() * group.config().electionTimeoutTicks());
        return true;
    }
}
