// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.replication;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.IdleStrategy;

/**
 * How a thread of Aeron waits for work. Nobody wakes such a thread: it parks, and looks again.
 * While the group rests, the thread parks for long, so that it leaves the processors to the system
 * that is measured then. Belongs to one thread.
 */
final class AeronParking implements IdleStrategy {
    private static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final IdleStrategy working;
    private final AtomicBoolean resting;

    AeronParking(IdleStrategy working, AtomicBoolean resting) {
        this.working = working;
        this.resting = resting;
    }

    @Override
    public void idle(int workCount) {
        if (workCount > 0) {
            reset();
        } else {
            idle();
        }
    }

    @Override
    public void idle() {
        if (resting.get()) {
            LockSupport.parkNanos(REST_NANOS);
        } else {
            working.idle();
        }
    }

    @Override
    public void reset() {
        working.reset();
    }
}
