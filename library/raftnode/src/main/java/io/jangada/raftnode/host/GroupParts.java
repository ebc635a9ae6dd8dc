// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raftnode.checks.FailureLog;
import io.jangada.raftnode.gossip.Introductions;
import io.jangada.raftnode.leadership.LeaderBalancer;
import io.jangada.raftnode.leadership.Leadership;
import io.jangada.raftnode.log.GroupLog;
import io.jangada.raftnode.membership.MembershipCalls;
import io.jangada.raftnode.repair.GroupRepair;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.state.Sleep;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tells all parts of a group of a tick, a new leader and the stop. It also passes the group's changes on to the host. Belongs to the node
 * loop.
 *
 * @param all in the order in which they start, tick and stop
 * @param ended completes when the group has stopped
 */
record GroupParts(Group group, List<GroupPart> all, GroupLog log, Sleep sleep, GroupRepair repair,
        Leadership leadership, MembershipCalls membership, Introductions introductions,
        LeaderBalancer balancer, FailureLog failureLog,
        CompletableFuture<Void> ended) implements Inbox.Parts, Group.Listener {

    void start() {
        group.node().start();
        all.forEach(GroupPart::start);
    }

    @Override
    public boolean tick() {
        group.tick(log.isOverLimit());
        all.forEach(part -> part.tick(group.now()));
        introductions.touch(group.id());
        boolean sleeps = sleep.sleepOrTick(sleep.isPossible() && group.isIdle() && isIdle());
        repair.maybeFence(); // The first entries may have been under way when the lineage changed.
        return sleeps;
    }

    @Override
    public boolean isIdle() {
        return all.stream().allMatch(GroupPart::isIdle);
    }

    @Override
    public void failed(Throwable failure) {
        failureLog.log(failure);
    }

    @Override
    public void stopCore() {
        group.node().stop();
    }

    @Override
    public void stop(@Nullable Throwable failure) {
        all.forEach(GroupPart::stop);
        long servedTerm = group.status().servedTerm();
        group.stopped(failure);
        group.observers().tellStopped(servedTerm, () -> ended.complete(null));
    }

    @Override
    public void leaderChanged(long leader) {
        all.forEach(part -> part.leaderChanged(leader));
    }

    @Override
    public void removed() {
        membership.advance(); // A call that removes this member ends before an observer stops the group.
    }

    @Override
    public void giveUpLeadership() {
        var _ = leadership.handOver().begin();
    }

    @Override
    public void giveWayToQuicker() {
        leadership.handOver().giveWayToQuicker();
    }

    @Override
    public void rebalance() {
        balancer.changed(leadership.next());
    }

    @Override
    public void announce() {
        introductions.announceChange(group.id());
    }

    @Override
    public void report() {
        introductions.changed(group.id());
    }
}
