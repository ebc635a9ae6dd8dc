// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.Map;

/** Lets one thread at a time start, create or destroy a group. Different groups do not wait for each other. Thread-safe: one monitor. */
final class GroupLocks {
    private final Map<Long, Thread> holders = new HashMap<>();

    synchronized void lock(long group) throws InterruptedIOException {
        if (Thread.currentThread().equals(holders.get(group))) {
            throw new IllegalArgumentException(
                    "this thread is already starting or creating group " + group
                            + ": such calls must not be nested");
        }
        try {
            while (holders.putIfAbsent(group, Thread.currentThread()) != null) {
                wait();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(
                    "interrupted while waiting for another RaftHost call on group " + group);
        }
    }

    synchronized void unlock(long group) {
        holders.remove(group);
        notifyAll();
    }
}
