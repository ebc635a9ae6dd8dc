// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.groups;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * The result of some time of load on group 1.
 *
 * @param perSecond the applied proposals per second
 * @param cpuMicros the processor time of all hosts for each proposal
 */
record Window(double perSecond, double cpuMicros) {

    static Window measure(Cluster cluster, Duration time) throws IOException, InterruptedException {
        int leader = 1 + cluster.awaitLeaders().stream().map(groups -> groups.get(1)).toList()
                .indexOf(true);
        long cpuNanos = cluster.sum(Question.CPU_NANOS);
        cluster.ask(leader, Question.START_LOAD);
        cluster.pause(time);
        long[] countAndNanos = cluster.ask(leader, Question.STOP_LOAD);
        return new Window(countAndNanos[0] * 1e9 / countAndNanos[1],
                (cluster.sum(Question.CPU_NANOS) - cpuNanos) / 1e3 / countAndNanos[0]);
    }

    /** The figures of all {@code windows} together. A median would hide rare costs, such as that of a new segment. */
    static Window total(List<Window> windows) {
        double rates = windows.stream().mapToDouble(Window::perSecond).sum();
        return new Window(rates / windows.size(),
                windows.stream().mapToDouble(one -> one.cpuMicros * one.perSecond).sum() / rates);
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%,.0f (%.1f us)", perSecond, cpuMicros);
    }
}
