// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The result of a run. Immutable. */
public sealed interface Verdict {
    /** The scenario of the run. */
    Scenario scenario();

    /**
     * The hash of the run's events. It is the same for every run of the same scenario with the same
     * code.
     */
    long traceHash();

    /**
     * How often the run reached each rare point of {@link Marks#all}. Points that it did not reach
     * are left out.
     */
    SortedMap<String, Long> marks();

    /**
     * The run kept every promise.
     *
     * @param simulated the virtual time of the run
     * @param operations the number of client requests
     * @param applied the number of applied entries
     */
    record Kept(Scenario scenario, long traceHash, SortedMap<String, Long> marks,
            Duration simulated, int operations, long applied)
            implements
                Verdict {
        /** Copies the map. */
        public Kept {
            marks = Collections.unmodifiableSortedMap(new TreeMap<>(marks));
        }
    }

    /**
     * The run broke a promise.
     *
     * @param at the virtual time of the violation
     * @param what the promise and what was seen
     * @param cause the exception that reported the violation
     * @param lines the last events before the violation
     */
    record Broken(Scenario scenario, long traceHash, SortedMap<String, Long> marks, Duration at,
            String what, Throwable cause, List<String> lines)
            implements
                Verdict {
        /** Copies the map and the lines. */
        public Broken {
            marks = Collections.unmodifiableSortedMap(new TreeMap<>(marks));
            lines = List.copyOf(lines);
        }

        /** The name of the broken promise. Two runs with the same name broke the same promise. */
        public String promise() {
            return cause instanceof Violation violation
                    ? violation.promise()
                    : cause.getClass().getSimpleName();
        }
    }
}
