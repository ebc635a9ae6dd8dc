// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.gossip.Introductions;
import io.jangada.raftnode.leadership.LeaderDrain;
import io.jangada.raftnode.loops.ApplyPool;
import io.jangada.raftnode.loops.StallDetector;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.Stalls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Notices that this host's disk hangs, or that all its apply threads are blocked. After a second it tells the peers, which then give this
 * host no leaders. After five seconds it gives its own leaders away, also the sleeping ones. Belongs to the node loop.
 */
record Watchdog(EventLoop nodeLoop, StallDetector disk, ApplyPool apply, Peers peers,
        Introductions introductions, GroupRegistry groups) {

    private static final long CHECK_NANOS = Duration.ofMillis(500).toNanos();
    private static final int REPORT_CHECKS = 2;
    private static final int HAND_OVER_CHECKS = 10;
    /** A single call of a state machine counts as hung after ten seconds. */
    private static final int HANG_CHECKS = 20;

    /** Checks until the loop closes. */
    void watch() {
        nodeLoop.schedule(this::check, CHECK_NANOS);
    }

    private void check() {
        int diskChecks = disk.check();
        int applyChecks = apply.stalls().check();
        apply.hangs().check(HANG_CHECKS);
        Stalls now = new Stalls(diskChecks >= REPORT_CHECKS, applyChecks >= REPORT_CHECKS);
        if (!now.equals(peers.stalls(peers.memberId()))) {
            peers.ownStalls(now);
            introductions.announce();
        }
        // A single group holds up only itself. It hands over when its ApplyLag says so, or its call hangs.
        int checks = Math.max(diskChecks, groups.count() > 1 ? applyChecks : 0);
        if (checks > 0 && checks % HAND_OVER_CHECKS == 0) {
            CompletableFuture<?> unusedEnd = LeaderDrain.begin(nodeLoop, groups.handOvers());
        }
        watch();
    }
}
