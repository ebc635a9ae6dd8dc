// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import java.util.Iterator;
import java.util.List;

/** Asynchronous work of a client. */
@FunctionalInterface
public interface Job {
    /** Begins the work, and runs {@code done} once at its end. */
    void start(Runnable done);

    /** Runs all {@code jobs} at the same time. There must be at least one. */
    static Job all(List<Job> jobs) {
        return jobs.stream().reduce(Job::beside).orElseThrow();
    }

    /** Runs {@code next} after this job. */
    default Job then(Job next) {
        return done -> start(() -> next.start(done));
    }

    /** Runs this job {@code count} times in a row, at least once. */
    default Job times(int count) {
        return count <= 1 ? this : then(times(count - 1));
    }

    /** Runs {@code other} at the same time as this job. */
    default Job beside(Job other) {
        return done -> {
            Iterator<Runnable> ends = List.<Runnable>of(() -> {}, done).iterator();
            start(() -> ends.next().run());
            other.start(() -> ends.next().run());
        };
    }

    /** Runs {@code count} copies of this job at the same time, at least one. */
    default Job copies(int count) {
        return count <= 1 ? this : beside(copies(count - 1));
    }
}
