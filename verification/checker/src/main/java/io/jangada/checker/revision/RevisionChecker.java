// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.revision;

import io.jangada.checker.Verdict;
import io.jangada.checker.Verdict.Violated;
import io.jangada.checker.history.History;
import io.jangada.checker.revision.Fillers.Standard;

/**
 * Decides whether a history is linearizable and whether its watchers received the right events. The
 * store must number its writes. The check takes O(n log n) steps, plus the sizes of the results of
 * reads.
 *
 * <p>Each acknowledged write has its revision. The revisions give the order of the writes, and thus
 * the state that each read must show. The checker only has to find out who made the revisions that
 * no response acknowledged. The README of this module describes how it does that, and what exactly
 * it decides.
 *
 * <p>Thread-safe: keeps nothing between calls.
 */
public final class RevisionChecker {
    /**
     * The default limit of steps, to which ten steps for each operation are added. Only histories
     * with many unexplained revisions reach it.
     */
    public static final long STEPS_MAX = 20_000_000;
    private static final long STEPS_AN_OPERATION = 10;

    private RevisionChecker() {}

    /** Checks {@code history} with the limit {@link #STEPS_MAX}. */
    public static Verdict check(History history) {
        return check(history, STEPS_MAX + STEPS_AN_OPERATION * history.operations().size());
    }

    /**
     * Checks {@code history}.
     *
     * @param stepsMax the maximum number of steps; beyond it the result is
     *     {@link Verdict.Undecided}
     */
    public static Verdict check(History history, long stepsMax) {
        Ledger ledger = new Ledger(history);
        Violated found = ledger.violation();
        if (found == null) {
            found = RealTime.check(ledger);
        }
        Compactions compactions = new Compactions(ledger);
        if (found == null) {
            found = compactions.check();
        }
        return found == null ? replay(ledger, compactions, stepsMax) : found;
    }

    /**
     * Replays the history with the strict standard first. A wrong choice then ends at the first
     * contradiction; otherwise there could be as many choices as orders of the unknown writes. If
     * the history is certainly violated, it is replayed with the weaker standard. That replay
     * continues beyond the first contradiction and may find a more precise kind.
     */
    private static Verdict replay(Ledger ledger, Compactions compactions, long stepsMax) {
        Verdict verdict = new Replay(ledger, compactions, stepsMax, Standard.ALL_SEEN).run();
        if (!(verdict instanceof Violated) || ledger.holeCount() == 0) {
            return verdict;
        }
        Verdict named = new Replay(ledger, compactions, stepsMax, Standard.CLOCK).run();
        return named instanceof Verdict.Undecided ? verdict : named;
    }
}
