// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.checker.Verdict.Passed;
import io.jangada.checker.Verdict.Undecided;
import io.jangada.checker.Verdict.Violated;
import io.jangada.checker.history.History;
import io.jangada.checker.revision.RevisionChecker;
import io.jangada.simulation.internal.kit.BrokenPromise;

/** Passes the history of a run's clients to the checker. */
public final class Histories {
    private Histories() {}

    /** Throws a {@link BrokenPromise} unless the checker accepts {@code known}. */
    public static void check(History known) {
        switch (RevisionChecker.check(known)) {
            case Passed _ -> {
            }
            case Violated violated ->
                throw new BrokenPromise(violated.kind().toString(), violated.what());
            case Undecided undecided -> throw new BrokenPromise("decided", undecided.why());
        }
    }
}
