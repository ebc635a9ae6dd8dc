// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.node.NodeStoppedException;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.loops.FailureGuard;
import io.jangada.raftnode.loops.TickQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The one way into a group. It takes {@linkplain GroupEvent events} from outside to the {@link Engine}, and runs the tasks that a part sends
 * to itself from another thread or through a timer. It alone decides when the group ticks, wakes and stops.
 *
 * <p>Events and tasks run on the node loop. If one throws, this group stops and the loop goes on. A stopped group drops its tasks.
 *
 * <p>Any thread may call the public methods, unless they say otherwise, and none blocks. If the node loop sleeps, the caller's thread may run
 * it (ADR 12), so the caller must hold no lock.
 */
public final class Inbox {
    /** Takes the events. */
    public interface Engine {
        void step(GroupEvent event);

        /** Puts {@code input} into the core's queue, and returns as {@link Inbox#post(GroupEvent)} does. Any thread. */
        boolean enqueue(GroupEvent.CoreInput input);
    }

    /** All that has work in progress. */
    public interface Parts {
        /** Lets a tick pass. Returns whether the group may sleep from now on. */
        boolean tick();

        /** Whether no part waits for a tick. */
        boolean isIdle();

        /** Logs why the group stops. Called at most once, by the thread that has met the failure. */
        void failed(Throwable failure);

        /** Lets the core's next run refuse all that waits in its queues. */
        void stopCore();

        /** Ends the work in progress. Without a failure, the application has asked for the stop. */
        void stop(@Nullable Throwable failure);
    }

    private final Group group;
    private final EventLoop nodeLoop;
    private final TickQueue ticks;
    private final Supplier<Engine> engine;
    private final Supplier<Parts> parts;
    private final FailureGuard guard;
    /** Belongs to the node loop. */
    private long nextTickNanos;

    /** The parts need their inbox, so they and the engine come later. They must exist before the first event. */
    public Inbox(Group group, EventLoop nodeLoop, TickQueue ticks, Supplier<Engine> engine,
            Supplier<Parts> parts) {
        this.group = group;
        this.nodeLoop = nodeLoop;
        this.ticks = ticks;
        this.engine = engine;
        this.parts = parts;
        guard = new FailureGuard(group::isStopped, this::fail);
    }

    /** Queues {@code event}. Returns false for a peer's message that the core's queue has dropped. */
    public boolean post(GroupEvent event) {
        if (event instanceof GroupEvent.CoreInput input) {
            return engine.get().enqueue(input);
        }
        if (event instanceof GroupEvent.Quiet) {
            nodeLoop.execute(() -> handle(event));
            if (group.isStopped() && event instanceof GroupEvent.Call call) {
                call.refuse().run(); // The node loop may have closed.
            }
        } else {
            nodeLoop.executeInPlace(() -> handle(event));
        }
        return true;
    }

    /** Queues {@code task}, which wakes a sleeping group. */
    public void post(Runnable task) {
        nodeLoop.executeInPlace(() -> {
            wake();
            guard.runUnlessStopped(task);
        });
    }

    /** Queues {@code task}, which lets the group sleep on. */
    public void postQuietly(Runnable task) {
        nodeLoop.execute(() -> guard.runUnlessStopped(task));
    }

    /** Runs {@code task} after a delay, and lets the group sleep on. */
    public void schedule(Runnable task, long delayNanos) {
        nodeLoop.schedule(() -> guard.runUnlessStopped(task), delayNanos);
    }

    /**
     * Passes the core's {@code answer} to {@code then}, within the core's run. A stage of the future would swallow an exception, but this stops
     * the group. Only for the node loop.
     */
    public <T> void whenAnswered(CompletableFuture<T> answer, Consumer<T> then) {
        var _ = answer.whenComplete((value, failure) -> {
            if (failure == null) {
                guard.run(() -> then.accept(value));
            } else if (!(failure instanceof NodeStoppedException)) { // That stop has its own cause.
                fail(failure);
            }
        });
    }

    /** Gives the group {@code event} at once, so that work for all groups needs no task for each. Only for the node loop. */
    public void handle(GroupEvent event) {
        if (!group.isStopped() || event instanceof GroupEvent.EvenIfStopped) {
            guard.run(() -> step(event));
        } else if (event instanceof GroupEvent.Call call) {
            call.refuse().run();
        }
    }

    private void step(GroupEvent event) {
        if (!(event instanceof GroupEvent.Quiet)) {
            wake();
        }
        engine.get().step(event);
        if (event instanceof GroupEvent.Call && !parts.get().isIdle()) {
            wake();
        }
    }

    /** Lets the core take what waits in its queues, even after the stop. */
    public void queueCoreRun(Runnable run) {
        nodeLoop.executeInPlace(() -> {
            wake();
            guard.run(run);
        });
    }

    /** Begins to tick. Only for the node loop. */
    public void start() {
        long nowNanos = group.nanos();
        ticks.started(nowNanos);
        tickAfter(tickNanos(), nowNanos);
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
        nodeLoop.schedule(() -> ticks.execute(() -> guard.runUnlessStopped(this::tick)),
                delayNanos);
    }

    private void tick() {
        if (parts.get().tick()) {
            group.asleep(true);
        } else if (!group.isStopped()) {
            /* After a pause (a stopped process, a suspended machine), the group skips the missed ticks, and keeps its rhythm. If they all
             * came at once, this member would campaign before it could hear its leader. */
            long nowNanos = group.nanos();
            tickAfter(tickNanos() - (nowNanos - nextTickNanos) % tickNanos(), nowNanos);
        }
    }

    private long tickNanos() {
        return group.config().tick().toNanos();
    }

    /** Stops the group because of {@code failure}. Its data stays. */
    public void fail(Throwable failure) {
        stop(failure);
    }

    /** Stops the group for good, unless it is stopping. Without a failure, the application has asked for it. */
    public void stop(@Nullable Throwable failure) {
        if (!group.maybeBeginStop()) {
            return;
        }
        if (failure != null) {
            parts.get().failed(failure);
        }
        // The core first refuses the calls that still wait in its queues. All other open calls then end as unknown.
        nodeLoop.execute(() -> {
            parts.get().stopCore();
            nodeLoop.execute(() -> parts.get().stop(failure));
        });
    }
}
