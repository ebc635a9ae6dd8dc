// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker;

import io.jangada.checker.history.Operation;
import io.jangada.checker.history.Watch;
import java.util.List;

/** The result of a check. Immutable. */
public sealed interface Verdict {
    /**
     * Nothing in the history contradicts the guarantees.
     *
     * @param figures how much the check examined
     */
    record Passed(Figures figures) implements Verdict {}

    /**
     * No order of events explains the history.
     *
     * @param kind the broken guarantee
     * @param what one sentence with the numbers
     * @param operations the operations that show the violation, the most important one first;
     *     empty if only a watcher shows it
     * @param watches the watchers that show the violation
     */
    record Violated(ViolationKind kind, String what, List<Operation> operations,
            List<Watch> watches) implements Verdict {
        /** Copies the lists. */
        public Violated {
            operations = List.copyOf(operations);
            watches = List.copyOf(watches);
        }

        /** Returns a violation that operations show. */
        public static Violated of(ViolationKind kind, String what, Operation... operations) {
            return new Violated(kind, what, List.of(operations), List.of());
        }

        /** Returns a violation that a watcher shows. */
        public static Violated of(ViolationKind kind, String what, Watch watch) {
            return new Violated(kind, what, List.of(), List.of(watch));
        }
    }

    /**
     * The check reached its limit of work before it had a result.
     *
     * @param why the limit that it reached
     */
    record Undecided(String why) implements Verdict {}
}
