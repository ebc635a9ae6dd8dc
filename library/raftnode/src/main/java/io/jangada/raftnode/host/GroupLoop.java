// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.BasicStatus;
import io.jangada.raft.LocalEvent;
import io.jangada.raft.RawNode;
import io.jangada.raft.model.Message;
import io.jangada.raft.node.Channels;
import io.jangada.raft.node.Node;
import io.jangada.raft.node.NodeLimits;
import io.jangada.raft.node.ReadyHandler;
import io.jangada.raft.node.SuspendableClock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.loops.FailureGuard;
import io.jangada.raftnode.loops.TickQueue;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.Inbox;

/**
 * The inbox of a group. It brings each event to the node loop, and there to the {@link Engine}. It alone decides when the group ticks, wakes
 * and stops. If the engine throws, this group stops and the node loop goes on. Belongs to the node loop, unless a method says otherwise.
 */
public final class GroupLoop implements Inbox {
    /** Runs the group. */
    public interface Engine extends ReadyHandler {
        void step(GroupEvent event);

        /** Whether no part of the group waits for a tick. */
        boolean isIdle();

        /** Logs why the group stops. Called at most once, by the thread that has met the failure. */
        void failed(Throwable failure);
    }

    private final Group group;
    private final EventLoop nodeLoop;
    private final TickQueue ticks;
    private final Engine engine;
    private final Node node;
    private final FailureGuard guard;
    private long nextTickNanos;

    /** The core abstains until recovery lets this member vote. */
    public GroupLoop(Group group, RawNode core, EventLoop nodeLoop, SuspendableClock clock,
            TickQueue ticks, Engine engine) {
        this.group = group;
        this.nodeLoop = nodeLoop;
        this.ticks = ticks;
        this.engine = engine;
        guard = new FailureGuard(group::isStopped, this::fail);
        core.step(new LocalEvent.Abstain(true));
        node = new Node(core, this::queueCoreRun, NodeLimits.DEFAULT, clock, engine);
    }

    @Override
    public boolean post(GroupEvent event) {
        // Each write passes here, and a switch over types would cost it more.
        if (event instanceof GroupEvent.Propose proposal) {
            if (proposal.waitsForFlush()) {
                node.enqueue(proposal);
            } else {
                node.propose(proposal);
            }
        } else if (event instanceof GroupEvent.Received(Message message)) {
            return node.step(message);
        } else if (event instanceof GroupEvent.FlushProposals) {
            node.flush();
        } else if (event instanceof GroupEvent.Stop stop) {
            stop(stop);
        } else if (event instanceof GroupEvent.Quiet) {
            nodeLoop.execute(() -> handle(event));
            if (group.isStopped() && event instanceof GroupEvent.Call call) {
                call.refuse(); // The node loop may have closed.
            }
        } else {
            nodeLoop.executeInPlace(() -> handle(event));
        }
        return true;
    }

    /** Gives the group {@code event} at once. */
    void handle(GroupEvent event) {
        if (!group.isStopped() || event instanceof GroupEvent.EvenIfStopped) {
            guard.run(() -> step(event));
        } else if (event instanceof GroupEvent.Call call) {
            call.refuse();
        }
    }

    private void step(GroupEvent event) {
        if (!(event instanceof GroupEvent.Quiet)) {
            wake();
        }
        engine.step(event);
        if (event instanceof GroupEvent.Call && !engine.isIdle()) {
            wake();
        }
    }

    /* The core also runs after the stop, to refuse what waits in its queues. */
    private void queueCoreRun(Runnable run) {
        nodeLoop.executeInPlace(() -> {
            wake();
            guard.run(run);
        });
    }

    void schedule(GroupEvent event, long delayNanos) {
        nodeLoop.schedule(() -> handle(event), delayNanos);
    }

    /** Begins to tick, and lets the core hand out what a restart has left. */
    void start() {
        tickAfter(tickNanos(), group.nanos());
        node.start();
    }

    /** Makes the current tick the last one until an event wakes the group. */
    void sleep() {
        group.asleep(true);
    }

    private void wake() {
        if (group.status().isAsleep() && !group.isStopped()) {
            group.asleep(false);
            long nowNanos = group.nanos();
            tickAfter(ticks.nanosToGrid(nowNanos, tickNanos()), nowNanos);
        }
    }

    private void tickAfter(long delayNanos, long nowNanos) {
        nextTickNanos = nowNanos + delayNanos;
        nodeLoop.schedule(() -> ticks.execute(this::tick), delayNanos);
    }

    private void tick() {
        handle(new GroupEvent.Tick());
        if (!group.status().isAsleep() && !group.isStopped()) {
            /* After a pause (a stopped process, a suspended machine), the clock continues from now and skips the missed ticks. If they all
             * came at once, this member would campaign before it could hear its leader. */
            long nowNanos = group.nanos();
            tickAfter(Math.max(0, nextTickNanos + tickNanos() - nowNanos), nowNanos);
        }
    }

    private long tickNanos() {
        return group.config().tick().toNanos();
    }

    /* The core first refuses the calls that still wait in its queues. All other open calls then end as unknown. */
    private void stop(GroupEvent.Stop stop) {
        if (!group.maybeBeginStop()) {
            return;
        }
        if (stop.failure() != null) {
            engine.failed(stop.failure());
        }
        nodeLoop.execute(() -> {
            node.stop();
            nodeLoop.execute(() -> engine.step(stop));
        });
    }

    /** The core with its queues, for the engine alone. */
    Node node() {
        return node;
    }

    /** The core's status after its last run. Any thread. */
    BasicStatus coreStatus() {
        return node.status();
    }

    /** Any thread. */
    Channels channels() {
        return node.channels();
    }
}
