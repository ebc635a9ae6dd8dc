// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import java.time.Duration;

/**
 * Runs a task of a group on the node loop at the earliest of the times that were asked for, and lets the group sleep on. The task may run
 * early, and must then set the alarm again. Thread-safe: it uses one lock.
 */
public final class Alarm {
    /** The loop cannot drop a scheduled task, which keeps a stopped group in memory until it is due. */
    private static final long DELAY_NANOS_MAX = Duration.ofMinutes(1).toNanos();

    private final Group group;
    private final Inbox inbox;
    private final Runnable task;
    private boolean isSet;
    private long dueNanos;

    public Alarm(Group group, Inbox inbox, Runnable task) {
        this.group = group;
        this.inbox = inbox;
        this.task = task;
    }

    /** Lets the task run after {@code delayNanos} at the latest. */
    public void setWithin(long delayNanos) {
        long boundedNanos = Math.clamp(delayNanos, 0, DELAY_NANOS_MAX);
        long atNanos = group.nanos() + boundedNanos;
        if (maybeAdvanceTo(atNanos)) {
            inbox.schedule(() -> {
                if (maybeClear(atNanos)) {
                    task.run();
                }
            }, boundedNanos);
        }
    }

    private synchronized boolean maybeAdvanceTo(long atNanos) {
        if (isSet && atNanos - dueNanos >= 0) {
            return false;
        }
        isSet = true;
        dueNanos = atNanos;
        return true;
    }

    /** Returns false if an earlier time has replaced {@code atNanos}. */
    private synchronized boolean maybeClear(long atNanos) {
        if (!isSet || dueNanos != atNanos) {
            return false;
        }
        isSet = false;
        return true;
    }
}
