// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.raftnode.Command;
import io.jangada.server.internal.apply.MachineTimes;
import java.util.List;
import java.util.concurrent.Future;

/** Passes all measurements to {@code times}, and counts the member as starting until it is {@code ready}. Runs on the apply loop. */
record StartingTimes<R>(MachineTimes<R> times, Future<?> ready) implements MachineTimes<R> {
    @Override
    public boolean isStarting() {
        return !ready.isDone();
    }

    @Override
    public void slow() {
        times.slow();
    }

    @Override
    public void applied(List<Command> batch, List<R> results, long nanos) {
        times.applied(batch, results, nanos);
    }

    @Override
    public void restoring(boolean begins) {
        times.restoring(begins);
    }
}
