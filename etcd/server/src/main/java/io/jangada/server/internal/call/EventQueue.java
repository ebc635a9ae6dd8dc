// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.call;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Keeps the events of a call in order while one of them waits. Later events run after it, on the thread that ends the wait. The number of
 * events is limited by the requests that the call accepts from its transport. Thread-safe: one thread at a time runs events, and never
 * holds the lock meanwhile.
 */
public final class EventQueue {
    private final Consumer<Throwable> failed;
    private final Queue<Runnable> waiting = new ArrayDeque<>(0);
    /** Written with the lock. Most calls never wait, so {@link #run} first reads it without. */
    private volatile boolean busy;
    /** The number of waits that have begun. */
    private long holds;

    /** {@code failed} gets what an event throws after a wait, when no transport is there to catch it. */
    public EventQueue(Consumer<Throwable> failed) {
        this.failed = failed;
    }

    /** Runs {@code event} now, or after the current wait. */
    public void run(Runnable event) {
        if (!busy || !maybeAdd(event)) {
            event.run();
        }
    }

    private synchronized boolean maybeAdd(Runnable event) {
        return busy && waiting.add(event);
    }

    /** Marks the event that runs now as waiting. */
    public synchronized void hold() {
        busy = true;
        holds++;
    }

    private synchronized long holds() {
        return holds;
    }

    /** Ends the wait: runs {@code rest} of the waiting event, and then the later events. */
    public void release(Runnable rest) {
        Runnable next = rest;
        long before = holds();
        while (next != null) {
            try {
                next.run();
            } catch (RuntimeException | LinkageError | VirtualMachineError unexpected) {
                failed.accept(unexpected);
            }
            synchronized (this) {
                if (holds != before) {
                    return; // This event waits, too, or has waited. Its own release() continues.
                }
                next = waiting.poll();
                busy = next != null;
            }
        }
    }
}
