// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.loops.LogBursts;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;

/**
 * Notices that a peer runs a group that this host does not have: one of the two may have the wrong number. A host starts its groups one
 * after the other, so it waits a while before it says so. Thread-safe: a concurrent map.
 */
public final class UnknownGroups {
    private static final Logger LOGGER = System.getLogger(UnknownGroups.class.getName());
    private static final long PATIENCE_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long REPEAT_NANOS = PATIENCE_NANOS + Duration.ofSeconds(1).toNanos();
    private static final int GROUPS_MAX = 100;
    /** Stands for a group that was logged. */
    private static final long LOGGED = Long.MIN_VALUE;

    private final long member;
    private final Clock clock;
    private final LogBursts bursts;
    private final EventLoop nodeLoop;
    private final Heartbeats heartbeats;
    private final LongPredicate runs;
    /** By group, when its first message came. */
    private final Map<Long, Long> since = new ConcurrentHashMap<>();

    /* These belong to the node loop. */
    private boolean isRepeatScheduled;
    private boolean hasStartedGroup;

    /** @param runs whether a group runs on this host */
    public UnknownGroups(long member, Clock clock, LogBursts bursts, EventLoop nodeLoop,
            Heartbeats heartbeats, LongPredicate runs) {
        this.nodeLoop = nodeLoop;
        this.heartbeats = heartbeats;
        this.runs = runs;
        this.bursts = bursts;
        this.member = member;
        this.clock = clock;
    }

    /** Starts the wait again, because this host has started a group. Node loop. */
    public void groupStarted() {
        since.values().removeIf(first -> first != LOGGED);
        hasStartedGroup = true;
    }

    /** The row of {@code peer} has changed for a group that does not run here. That group may sleep, and send nothing more. Node loop. */
    public void rowChanged(long peer, long group) {
        if (!heartbeats.row(peer, group).isAbsent()) {
            heard(group, peer);
            scheduleRepeat();
        }
    }

    private void scheduleRepeat() {
        if (!isRepeatScheduled) {
            isRepeatScheduled = true;
            hasStartedGroup = false;
            nodeLoop.schedule(this::repeat, REPEAT_NANOS);
        }
    }

    private void repeat() {
        isRepeatScheduled = false;
        if (hasStartedGroup) {
            scheduleRepeat();
        }
        heartbeats.forEachRow((peer, group) -> {
            if (!runs.test(group)) {
                heard(group, peer);
            }
        });
    }

    /** A message of {@code group} has come from {@code peer}, and the group does not run here. */
    public void heard(long group, long peer) {
        Long first = since.get(group);
        if (first == null) {
            if (since.size() < GROUPS_MAX) {
                since.put(group, clock.nanos());
            }
        } else if (first != LOGGED && clock.nanos() - first >= PATIENCE_NANOS
                && since.replace(group, first, LOGGED)) {
            LOGGER.log(
                    bursts.of(Level.WARNING, "a peer runs a group that is not started here", group),
                    "peer " + Long.toHexString(peer) + " runs group " + group
                            + ", which is not started on member " + Long.toHexString(member)
                            + ": start it here, or correct the group's number in one of the two"
                            + " GroupConfigs");
        }
    }
}
