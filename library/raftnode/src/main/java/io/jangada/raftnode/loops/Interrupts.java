// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import java.util.concurrent.ThreadFactory;

/**
 * Clears the interrupt flag that the application's code leaves on a shared thread. With the flag
 * set, a thread cannot sleep, and its next call of a {@code FileChannel} closes that channel.
 *
 * <p>The host reaches state machines through {@code GuardedMachine}, stages and queries through {@link GuardedFuture}, and observers,
 * metrics and answerers through {@link #clearAfter}. {@link ThreadEventLoop} also clears the flag after each task.
 *
 * <p>Nothing stops a shared thread by an interrupt, so its flag carries no request. The flag of any
 * other thread may be a request to that thread's owner, and stays. Thread-safe: each thread uses
 * only its own state.
 */
public final class Interrupts {
    private static final ThreadLocal<Boolean> SHARED = ThreadLocal.withInitial(() -> false);

    private Interrupts() {}

    /** Returns a factory that marks the threads of {@code factory} as shared. */
    public static ThreadFactory sharing(ThreadFactory factory) {
        return task -> factory.newThread(() -> {
            markShared();
            task.run();
        });
    }

    /** Marks the current thread as shared, for the rest of its life. */
    static void markShared() {
        SHARED.set(true);
    }

    /** Runs the application's {@code code}, and then {@linkplain #clear clears} the flag, also if the code throws. */
    public static void clearAfter(Runnable code) {
        try {
            code.run();
        } finally {
            clear();
        }
    }

    /** Clears the current thread's flag, if the thread is shared. Call it after the application's code. */
    public static void clear() {
        if (Thread.currentThread().isInterrupted() && SHARED.get()) {
            boolean _ = Thread.interrupted();
        }
    }
}
