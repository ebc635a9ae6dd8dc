// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.messages;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.liveness.Liveness;
import io.jangada.raftnode.loops.LogBursts;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Notices that a peer runs a group that this host does not have: one of the two may have the wrong number. A host starts its groups one
 * after the other, so it waits a while before it says so. Thread-safe: a concurrent map.
 */
public final class UnknownGroups implements Liveness.Unknown {
    private static final Logger LOGGER = System.getLogger(UnknownGroups.class.getName());
    private static final long PATIENCE_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int GROUPS_MAX = 100;
    /** Stands for a group that was logged. */
    private static final long LOGGED = Long.MIN_VALUE;

    private final long member;
    private final Clock clock;
    private final LogBursts bursts;
    /** By group, when its first message came. */
    private final Map<Long, Long> since = new ConcurrentHashMap<>();

    public UnknownGroups(long member, Clock clock, LogBursts bursts) {
        this.bursts = bursts;
        this.member = member;
        this.clock = clock;
    }

    /** Starts the wait again, because this host has started a group. */
    @Override
    public void groupStarted() {
        since.values().removeIf(first -> first != LOGGED);
    }

    /** A message of {@code group} has come from {@code peer}, and the group does not run here. */
    @Override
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
