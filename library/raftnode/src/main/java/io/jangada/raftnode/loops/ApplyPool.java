// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.EventLoops;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/**
 * The threads that call the state machines of a host (docs/library/many-groups.md). Each group has an {@link ApplyLoop}, which takes any free
 * thread when it has tasks. Thread-safe.
 */
public final class ApplyPool {
    /** The greatest number of threads. */
    public static final int THREADS_MAX = 1_024;

    private final List<EventLoop> threads;
    private final Executor applies;
    private final Executor restores;
    private final Executor background;
    private final IntSupplier groupCount;
    private final Consumer<Throwable> failed;
    private final ProgressMeter progress;
    /** The loops that have a turn, or wait for one. */
    private final Set<ApplyLoop> busy = ConcurrentHashMap.newKeySet();
    /** The loops that wait for a save, with the number of checks since it began. */
    private final Map<ApplyLoop, Integer> saving = new ConcurrentHashMap<>();
    private final WorkCount unfinished = new WorkCount();
    /** The background threads that run a task of this pool now. */
    private final Set<Thread> borrowed = ConcurrentHashMap.newKeySet();

    /**
     * Starts the threads.
     *
     * @param groupCount the number of the host's groups; any thread may call it
     * @param failed gets the errors that concern more than one group, such as a full heap
     */
    public ApplyPool(EventLoops loops, long memberId, int threadCount, IntSupplier groupCount,
            Consumer<Throwable> failed) {
        String name = "apply-" + Long.toHexString(memberId);
        threads = IntStream.rangeClosed(1, threadCount)
                .mapToObj(
                        number -> loops.loop(threadCount == 1 ? name : name + "-" + number, failed))
                .toList();
        applies = threadCount == 1 ? threads.getFirst() : new Workers(threads);
        background = loops.background();
        restores = new Workers(Collections.nCopies(threadCount, background));
        progress = new ProgressMeter(threadCount);
        this.groupCount = groupCount;
        this.failed = failed;
    }

    /**
     * Creates the loop of one more group.
     *
     * @param groupFailed stops the group if one of its tasks throws
     * @param savesAside see {@link ApplyLoop#savesAside}
     */
    public ApplyLoop newLoop(BooleanSupplier isStopped, Consumer<Exception> groupFailed,
            boolean savesAside) {
        return new ApplyLoop(this, new FailureGuard(isStopped, groupFailed), savesAside);
    }

    /** The loops that own the pool's threads. The host closes them. */
    public List<EventLoop> threads() {
        return threads;
    }

    /** Measures which loops have made no progress since the last calls. Only the node loop calls this, at a fixed interval. */
    public ApplyWaits check() {
        Map<ApplyLoop, ApplyWaits.Wait> waits = new HashMap<>();
        for (ApplyLoop loop : busy) {
            ApplyWaits.Wait wait = loop.check();
            if (wait.checks() > 0) {
                waits.put(loop, wait);
            } else if (wait.caller() != null) {
                progress.progressed();
            }
        }
        saving.forEach((loop, checks) -> {
            if (saving.replace(loop, checks, checks + 1)) {
                waits.put(loop, new ApplyWaits.Wait(0, 0, checks, null));
            }
        });
        return new ApplyWaits(progress.check(), waits);
    }

    /** Whether the caller is a background task for which {@link #whenDone} waits. */
    public boolean inBackground() {
        return borrowed.contains(Thread.currentThread());
    }

    /** See {@link EventLoop#dealtWith}. A pool of several threads ignores it, since the thread's next task may be of any group. */
    void dealtWith(int count) {
        if (threads.size() == 1) {
            threads.getFirst().dealtWith(count);
        }
    }

    /** Runs {@code task} on one of the threads, after the last call of a state machine. All groups must have stopped. */
    public void whenDone(Runnable task) {
        CompletableFuture<?> _ = unfinished.close()
                .thenRun(() -> threads.getFirst().execute(task));
    }

    /*
     * A host with one thread promises that this thread makes all calls after a state machine's first restore. So its state machines may share
     * data without locks. A single group has nobody to make way for.
     */
    boolean mayRestoreAside(boolean hasState) {
        return threads.size() > 1 || (!hasState && groupCount.getAsInt() > 1);
    }

    WorkCount unfinished() {
        return unfinished;
    }

    void queueTurn(ApplyLoop loop, Runnable turn) {
        busy.add(loop);
        progress.queued();
        applies.execute(turn);
    }

    void turnEnded(ApplyLoop loop) {
        busy.remove(loop);
        progress.finished();
    }

    void restore(Runnable task) {
        restores.execute(() -> borrow(task));
    }

    /* Saves do not queue like restores: a short one would hold up its group for as long as another group's takes. */
    void save(ApplyLoop loop, Runnable task) {
        saving.put(loop, 0);
        background(task);
    }

    void asideEnded(ApplyLoop loop) {
        saving.remove(loop);
    }

    void background(Runnable task) {
        background.execute(() -> borrow(task));
    }

    private void borrow(Runnable task) {
        borrowed.add(Thread.currentThread());
        try {
            task.run();
        } finally {
            borrowed.remove(Thread.currentThread());
        }
    }

    void failed(Throwable cause) {
        failed.accept(cause);
    }
}
