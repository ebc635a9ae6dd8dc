// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.raft.DropReason;
import io.jangada.raft.RoleName;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.loops.Interrupts;
import io.jangada.raftnode.loops.LogLevels;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * This member's leader, role, membership and disks in a group, and the observers of these. Only the
 * node loop changes it. Any thread may call {@link #leader}, {@link #confState},
 * {@link #electorate}, {@link #isOwnDiskFull}, {@link #lags()}, {@link #refusal} and {@link #tell}.
 */
public final class Standing {
    private static final Logger LOGGER = System.getLogger(Standing.class.getName());

    private final long group;
    private final long member;
    private final LogLevels levels;
    private final CopyOnWriteArrayList<RaftObserver> observers = new CopyOnWriteArrayList<>();
    private Runnable changed = () -> {};
    private long term;
    private RoleName role = RoleName.FOLLOWER;
    private boolean stopped;
    /* Written by the node loop, read by any thread. */
    private volatile Optional<Throwable> failure = Optional.empty();
    private volatile long leader;
    private volatile boolean logFull;
    private volatile boolean stateFull;
    private volatile boolean backlogFull;
    private volatile boolean lags = true;
    private volatile Optional<DropReason> refusal = Optional.empty();
    private volatile ConfState confState;
    private volatile Electorate electorate;
    private volatile boolean removed;
    private volatile boolean asleep;
    private volatile boolean hasHeardRival;
    private volatile OptionalLong unreadableNanos = OptionalLong.empty();

    /**
     * Starts as a follower without a leader, in {@code term}, with all entries up to {@code index}
     * applied.
     */
    public Standing(long group, long member, long term, long index, ConfState confState,
            LogLevels levels) {
        this.levels = levels;
        this.group = group;
        this.member = member;
        this.term = term;
        this.confState = confState;
        electorate = electorate(index, confState);
        removed = isWithoutThis(confState);
    }

    /** For a group that logs each event at its own level. */
    public Standing(long group, long member, long term, long index, ConfState confState) {
        this(group, member, term, index, confState, LogLevels.UNCHANGED);
    }

    /* A member that joins gets its first membership with a snapshot that includes it. */
    private boolean isWithoutThis(ConfState conf) {
        return !conf.voters().isEmpty() && !GroupPeers.ids(conf).contains(member);
    }

    private static Electorate electorate(long index, ConfState confState) {
        Set<Long> voters = new TreeSet<>(confState.voters());
        voters.addAll(confState.votersOutgoing());
        return new Electorate(index, voters);
    }

    /** The leader's ID; 0 if this member knows no leader. */
    public long leader() {
        return leader;
    }

    /** Whether the group neither ticks nor sends on this member; any thread. */
    public boolean isAsleep() {
        return asleep;
    }

    public void asleep(boolean now) {
        asleep = now;
    }

    /** Calls {@link LogLevels#of} for this group; any thread. */
    public Level level(Level level, String event) {
        return levels.of(level, event, group);
    }

    /** The membership that the core uses. */
    public ConfState confState() {
        return confState;
    }

    /** Whether the voters that pass {@code test} are a majority; in a joint configuration, of both halves. */
    public boolean isMajority(LongPredicate test) {
        return Stream.of(confState.voters(), confState.votersOutgoing())
                .allMatch(voters -> voters.isEmpty()
                        || voters.stream().filter(test::test).count() > voters.size() / 2);
    }

    /** Whether this member reports that the state machine lags. A group that has stopped does not lag. */
    public boolean lags() {
        return lags;
    }

    public void lags(boolean now) {
        lags = now;
    }

    /** Whether this member's log or state waits for room on the disk. */
    public boolean isOwnDiskFull() {
        return logFull || stateFull || backlogFull;
    }

    /**
     * The reason why this member refuses commands while disks are full; empty if it accepts them.
     */
    public Optional<DropReason> refusal() {
        return refusal;
    }

    public void term(long now) {
        term = now;
    }

    /** The voters, as far as this member knows; empty before it knows the members. */
    public Electorate electorate() {
        return electorate;
    }

    /** Changes the membership to that of the entry or snapshot at {@code index}. */
    public void confState(long index, ConfState now) {
        electorate = electorate(index, now);
        confState = now;
        removed = isWithoutThis(now);
        changed.run();
    }

    /** Whether this member was removed from the group, as far as it has heard; any thread. */
    public boolean isRemoved() {
        return removed;
    }

    /** Reports that, according to {@code peer}, this member was removed. */
    public void removedBy(long peer) {
        removed = true;
        tell(one -> one.removedBy(peer));
    }

    public void logFull(boolean now) {
        logFull = now;
    }

    public void stateFull(boolean now) {
        stateFull = now;
    }

    /** Whether the log or the state waits for room on the disk; any thread. */
    public boolean lacksRoom() {
        return logFull || stateFull;
    }

    /** Whether entries that wait for the state machine have used up the log's share of the disk; any thread. */
    public boolean isBacklogFull() {
        return backlogFull;
    }

    /** Whether this member, leading alone, has heard the leader of another group of its number; any thread. */
    public boolean hasHeardRival() {
        return hasHeardRival;
    }

    public void heardRival() {
        hasHeardRival = true;
    }

    /** When this member last failed to read old entries; any thread. */
    public OptionalLong unreadableNanos() {
        return unreadableNanos;
    }

    public void failedToRead(long nowNanos) {
        unreadableNanos = OptionalLong.of(nowNanos);
    }

    /** Returns whether this is a change. */
    public boolean backlogFull(boolean now) {
        if (backlogFull == now) {
            return false;
        }
        backlogFull = now;
        if (now) {
            LOGGER.log(level(Level.WARNING, "the state machine lags"),
                    "the state machine lags, and the log is at its limit on the"
                            + " disk group=" + group);
        }
        return true;
    }

    public void refusal(Optional<DropReason> now) {
        boolean isNews = refusal.isPresent() != now.isPresent();
        refusal = now;
        if (isNews) {
            tell(one -> one.diskFull(now.isPresent()));
        }
    }

    /**
     * Reports that a force of the log has taken {@code forceNanos}, which is too long. Node loop.
     */
    public void diskSlow(long forceNanos) {
        Duration took = Duration.ofNanos(forceNanos);
        tell(one -> one.diskSlow(took));
    }

    public void leader(long now) {
        leader = now;
        changed.run();
        LOGGER.log(level(Level.INFO, "leader changed"),
                "leader changed group={0,number,#} member={1} leader={2} term={3}", group,
                Long.toHexString(member), Long.toHexString(now), term);
        tell(one -> one.leaderChanged(now, term));
    }

    public void role(RoleName now) {
        if (role != now) {
            role = now;
            tell(one -> one.roleChanged(now, term));
        }
    }

    /** Adds an observer, and reports the current state to it. */
    public void add(RaftObserver observer) {
        observers.add(observer);
        if (leader != 0) {
            Interrupts.clearAfter(() -> observer.leaderChanged(leader, term));
        }
        Interrupts.clearAfter(() -> observer.roleChanged(role, term));
        if (stopped) {
            Interrupts.clearAfter(() -> observer.stopped(failure));
        }
    }

    /**
     * Tells all observers that the group has stopped. If one of them throws, this only logs the
     * exception: the group has already stopped, and the host's other groups are not affected.
     */
    public void stopped(Optional<Throwable> failure) {
        stopped = true;
        lags = false;
        this.failure = failure;
        changed.run();
        for (RaftObserver observer : observers) {
            try {
                Interrupts.clearAfter(() -> observer.stopped(failure));
            } catch (RuntimeException unexpected) {
                LOGGER.log(level(Level.WARNING, "an observer has failed"),
                        "an observer has failed while it was told that the "
                                + "group has stopped group=" + group,
                        unexpected);
            }
        }
    }

    public boolean isStopped() {
        return stopped;
    }

    /** Sets the one listener that runs after each change of the leader or the membership, and after the stop. */
    public void onChange(Runnable listener) {
        changed = listener;
    }

    /** Whether a failure has stopped the group; any thread. */
    public boolean hasFailed() {
        return failure.isPresent();
    }

    /** Calls all observers; any thread. */
    public void tell(Consumer<RaftObserver> news) {
        for (RaftObserver observer : observers) {
            Interrupts.clearAfter(() -> news.accept(observer));
        }
    }
}
