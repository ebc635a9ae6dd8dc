// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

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
    public interface Engine {
        void step(GroupEvent event);

        /** Puts {@code input} into the core's queue, and returns as {@link Inbox#post} does. Any thread. */
        boolean enqueue(GroupEvent.CoreInput input);

        /** Lets the core's next run refuse all that waits in its queues. */
        void stopCore();

        /** Whether no part of the group waits for a tick. */
        boolean isIdle();

        /** Logs why the group stops. Called at most once, by the thread that has met the failure. */
        void failed(Throwable failure);
    }

    private final Group group;
    private final EventLoop nodeLoop;
    private final TickQueue ticks;
    private final Engine engine;
    private final FailureGuard guard;
    private long nextTickNanos;

    public GroupLoop(Group group, EventLoop nodeLoop, TickQueue ticks, Engine engine) {
        this.group = group;
        this.nodeLoop = nodeLoop;
        this.ticks = ticks;
        this.engine = engine;
        guard = new FailureGuard(group::isStopped, this::fail);
    }

    @Override
    public boolean post(GroupEvent event) {
        if (event instanceof GroupEvent.CoreInput input) {
            return engine.enqueue(input);
        }
        if (event instanceof GroupEvent.Stop stop) {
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

    /** Lets the core take what waits in its queues, even after the stop. Any thread. */
    void queueCoreRun(Runnable run) {
        nodeLoop.executeInPlace(() -> {
            wake();
            guard.run(run);
        });
    }

    void schedule(GroupEvent event, long delayNanos) {
        nodeLoop.schedule(() -> handle(event), delayNanos);
    }

    /** Begins to tick. */
    void start() {
        tickAfter(tickNanos(), group.nanos());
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
            engine.stopCore();
            nodeLoop.execute(() -> engine.step(stop));
        });
    }
}
