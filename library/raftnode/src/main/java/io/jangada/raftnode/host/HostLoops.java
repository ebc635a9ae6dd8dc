// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.loops.ApplyPool;
import io.jangada.raftnode.loops.GroupClock;
import io.jangada.raftnode.loops.LogBursts;
import io.jangada.raftnode.loops.RunningClock;
import io.jangada.raftnode.loops.TickQueue;
import io.jangada.raftnode.loops.WorkCount;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.raftnode.state.ApplyHealth;
import io.jangada.raftnode.trace.Instruments;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/**
 * The threads and the time that all groups of a host share. Thread-safe.
 *
 * @param fileWork writes and deletes files in the background
 * @param fileTasks counts those tasks. A closing host waits for them: the directory's next owner must find the files at rest
 */
record HostLoops(EventLoop node, EventLoop wal, ApplyPool apply, Executor fileWork,
        WorkCount fileTasks, Clock clock, GroupClock suspendableClock, RunningClock runningClock,
        TickQueue ticks,
        LogBursts bursts, Instruments instruments) {

    static HostLoops of(HostSettings from, EventLoop node, EventLoop wal, Run run,
            IntSupplier groupCount, Consumer<Throwable> failed) {
        Clock clock = from.loops().clock();
        var fileTasks = new WorkCount();
        return new HostLoops(node, wal,
                new ApplyPool(from.loops(), from.memberId(), from.applyThreads(), groupCount,
                        failed),
                task -> fileTasks.maybeExecute(from.loops().background(), task), fileTasks, clock,
                new GroupClock(clock), new RunningClock(clock, ApplyHealth.CHECK_INTERVAL),
                new TickQueue(node, clock, run.nonce() >>> Integer.SIZE),
                new LogBursts(from.memberId(), node), new Instruments(from.metrics(), clock));
    }

    List<EventLoop> all() {
        return Stream.concat(Stream.of(wal, node), apply.threads().stream()).toList();
    }
}
