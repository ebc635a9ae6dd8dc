// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The apply loop of one group. It runs its tasks in order and one at a time, on the threads of an {@link ApplyPool}. Each task sees what the
 * earlier ones have written. A turn on a thread covers the tasks that wait when it begins; then the other groups come first.
 *
 * <p>Thread-safe: the caller that adds the only task asks for a turn, and a turn that leaves tasks asks for the next one.
 */
public final class ApplyLoop implements Executor {
    private record Aside(Runnable work, Runnable then, boolean isSave) {}

    private final ApplyPool pool;
    private final FailureGuard guard;
    private final boolean savesAside;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    /** The tasks that wait, and those of the current turn. Work in the background counts as one. */
    private final AtomicInteger taskCount = new AtomicInteger();
    /** The work that may be inside the state machine. Tasks that wait do not count: a stop drops them. */
    private final WorkCount calls = new WorkCount();
    private final ProgressMeter progress = new ProgressMeter(1);
    private final Runnable turn = this::runTurn;
    /** The saves and restores that tasks have asked for. Belongs to the turn. */
    private final List<Aside> asides = new ArrayList<>(0);
    /** The thread of the current turn. Written by that thread, read by the node loop. */
    private volatile @Nullable Thread thread;

    ApplyLoop(ApplyPool pool, FailureGuard guard, boolean savesAside) {
        this.pool = pool;
        this.guard = guard;
        this.savesAside = savesAside;
    }

    /** Runs {@code task} after all earlier tasks, unless the group has stopped by then. If it throws, the group stops. */
    @Override
    public void execute(Runnable task) {
        executeAlways(() -> guard.runUnlessStopped(task));
    }

    /** Like {@link #execute}, but also after the group has stopped. Then {@code task} must not use the state machine. */
    public void executeAlways(Runnable task) {
        tasks.add(task);
        if (taskCount.getAndIncrement() == 0) {
            pool.unfinished().begin();
            queueTurn(turn);
        }
    }

    /**
     * Whether the group may use {@link #restoreAside}.
     *
     * @param hasState whether the state machine has been initialized or restored, or has recovered a state
     */
    public boolean mayRestoreAside(boolean hasState) {
        return savesAside || pool.mayRestoreAside(hasState);
    }

    /**
     * Runs {@code work} in the background when the current task has ended, and then {@code then} on this loop. All other tasks of this loop
     * wait for both, and hold no thread meanwhile. Only a task of this loop may call this.
     */
    public void restoreAside(Runnable work, Runnable then) {
        asides.add(new Aside(work, then, false));
    }

    /** Whether the state machine's {@code snapshot} may take long, and so needs {@link #saveAside}. */
    public boolean savesAside() {
        return savesAside;
    }

    /** Like {@link #restoreAside}. The host's checks see how long it takes. */
    public void saveAside(Runnable work, Runnable then) {
        asides.add(new Aside(work, then, true));
    }

    /** Whether a save or a restore waits for the end of the current task. Only a task of this loop may call this. */
    public boolean hasAside() {
        return !asides.isEmpty();
    }

    /** Runs {@code task} in the background, beside this loop. It may use a snapshot of the state: {@link #close} waits for it. */
    public void executeBeside(Runnable task) {
        calls.begin();
        pool.unfinished().begin();
        try {
            pool.background(() -> {
                try {
                    task.run();
                } finally {
                    endBeside();
                }
            });
        } catch (RejectedExecutionException closed) {
            endBeside();
            throw closed;
        }
    }

    /** Records that the current task has got to its next command, answer or query. So a long task does not count as a long call. */
    public void progressed() {
        progress.progressed();
    }

    /** See {@link ApplyPool#dealtWith}. */
    public void dealtWith(int count) {
        pool.dealtWith(count);
    }

    private void endBeside() {
        calls.end();
        pool.unfinished().end();
    }

    /** Completes when the last call of the state machine is over. The group must have stopped. This waits for no other group. */
    public CompletableFuture<Void> close() {
        return calls.close();
    }

    /** See {@link ApplyPool#check}. */
    ApplyWaits.Wait check() {
        Thread caller = thread;
        int checks = progress.check();
        return caller == null
                ? new ApplyWaits.Wait(0, checks, 0, null)
                : new ApplyWaits.Wait(checks, 0, 0, caller);
    }

    private void queueTurn(Runnable next) {
        progress.queued();
        pool.queueTurn(this, next);
    }

    private void beginTurn() {
        progressed();
        thread = Thread.currentThread();
    }

    private void runTurn() {
        beginTurn();
        int dueCount = taskCount.get();
        int count = 0;
        while (count < dueCount && !hasAside()) {
            run(tasks.remove());
            progressed();
            count++;
        }
        endTurn(count);
    }

    private void endTurn(int doneCount) {
        progress.finished();
        thread = null;
        pool.turnEnded(this);
        if (hasAside()) {
            Aside aside = asides.remove(0);
            taskCount.addAndGet(1 - doneCount);
            if (aside.isSave()) {
                pool.save(this, () -> runAside(aside));
            } else {
                pool.restore(() -> runAside(aside));
            }
        } else if (taskCount.addAndGet(-doneCount) > 0) {
            queueTurn(turn);
        } else {
            pool.unfinished().end();
        }
    }

    private void runAside(Aside aside) {
        run(() -> guard.runUnlessStopped(aside.work()));
        pool.asideEnded(this);
        queueTurn(() -> {
            beginTurn();
            run(() -> guard.runUnlessStopped(aside.then()));
            endTurn(1);
        });
    }

    private void run(Runnable task) {
        calls.begin();
        try {
            Interrupts.clearAfter(task);
        } catch (Throwable thrown) { // As on any loop. The groups must stop before the next task runs.
            pool.failed(thrown);
        } finally {
            calls.end();
        }
    }
}
