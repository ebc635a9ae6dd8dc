// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.checks;

import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.gossip.Introductions;
import io.jangada.raftnode.leadership.HandOver;
import io.jangada.raftnode.leadership.LeaderDrain;
import io.jangada.raftnode.loops.ApplyLoop;
import io.jangada.raftnode.loops.ApplyPool;
import io.jangada.raftnode.loops.ApplyWaits;
import io.jangada.raftnode.loops.ProgressMeter;
import io.jangada.raftnode.loops.RunningClock;
import io.jangada.raftnode.loops.TickQueue;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.GroupSet;
import io.jangada.raftnode.protocol.internal.Stalls;
import io.jangada.raftnode.snapshots.SaveWatch;
import io.jangada.raftnode.state.ApplyHealth;
import io.jangada.raftnode.state.ApplyState;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.Groups;
import io.jangada.raftnode.state.Inbox;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Checks the progress of this host's disk and apply loops twice a second. It tells the peers what stalls, so that they give this host no
 * leaders. It hands over the groups that must not lead here, also the sleeping ones. {@link ApplyHealth} judges each apply loop, and the
 * disk has the same time limits. It also sets the pace of the {@link SaveWatch} and the {@link RunningClock}.
 * Belongs to the node loop.
 */
public record Watchdog(EventLoop nodeLoop, TickQueue timers, RunningClock clock, SaveWatch saves,
        ProgressMeter disk, ApplyPool apply, Peers peers, Introductions introductions,
        Groups<Watched> groups) {

    /** The parts of a group that the checks concern. */
    public record Watched(Group group, Inbox inbox, ApplyLoop applyLoop, HandOver handOver) {}

    /** Checks until the loop closes. */
    public void watch() {
        timers.scheduleCheck(this::check, ApplyHealth.CHECK_INTERVAL.toNanos());
    }

    private void check() {
        clock.check();
        int diskChecks = disk.check();
        ApplyWaits waits = apply.check();
        // A healthy host does not visit its groups.
        if (diskChecks > 0 || !waits.isEmpty() || peers.stalls(peers.memberId()).any()) {
            checkGroups(diskChecks, waits);
        }
        saves.maybeCheck();
        watch();
    }

    private void checkGroups(int diskChecks, ApplyWaits waits) {
        Set<Long> stalled = new HashSet<>();
        List<Supplier<CompletableFuture<Boolean>>> handOvers = new ArrayList<>();
        List<Watched> all = groups.all();
        for (Watched node : all) {
            ApplyWaits.Wait wait = waits.of(node.applyLoop());
            node.inbox().handle(new GroupEvent.ApplyChecked(wait, all.size() > 1));
            ApplyState state = node.group().status().apply();
            if (!state.works()) {
                stalled.add(node.group().id());
            }
            if (isHandOverDue(diskChecks)
                    || (state.mustNotLead() && isHandOverDue(wait.checks()))) {
                handOvers.add(node.handOver()::requestNow);
            }
        }
        boolean areAllBlocked = waits.poolChecks() >= ApplyHealth.STALL_CHECKS;
        report(new Stalls(diskChecks >= ApplyHealth.STALL_CHECKS, areAllBlocked,
                areAllBlocked ? GroupSet.NONE : GroupSet.of(stalled)));
        if (!handOvers.isEmpty()) {
            CompletableFuture<?> _ = LeaderDrain.begin(nodeLoop, handOvers);
        }
    }

    private static boolean isHandOverDue(int checks) {
        return checks > 0 && checks % ApplyHealth.PATIENCE_CHECKS == 0;
    }

    private void report(Stalls now) {
        if (!now.equals(peers.stalls(peers.memberId()))) {
            peers.ownStalls(now);
            introductions.announce();
        }
    }
}
