// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.internal;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;

/** Creates daemon threads with names. Thread-safe. */
public final class Daemons {
    private Daemons() {}

    /** Gives each thread that name. */
    public static ThreadFactory named(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Names each thread with that prefix and its number, from 0. */
    public static ThreadFactory numbered(String prefix) {
        AtomicLong count = new AtomicLong();
        return task -> named(prefix + count.getAndIncrement()).newThread(task);
    }
}
