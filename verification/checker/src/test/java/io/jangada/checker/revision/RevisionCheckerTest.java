// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.revision;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.checker.Verdict;
import io.jangada.checker.history.History;
import io.jangada.checker.reference.Scenario;
import io.jangada.checker.reference.Simulation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Correct histories pass. */
@Tag("slow")
class RevisionCheckerTest {
    private static final int SEEDS = 400;

    @Test
    void passesWhatACorrectStoreDid() {
        long holes = 0;
        long events = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            History history = Simulation.run(seed, Scenario.full(150));
            Verdict verdict = RevisionChecker.check(history);
            assertThat(verdict).as("seed " + seed).isInstanceOf(Verdict.Passed.class);
            if (verdict instanceof Verdict.Passed(var figures)) {
                holes += figures.holes();
                events += figures.events();
            }
        }
        assertThat(holes).as("revisions of unknown writers").isGreaterThan(SEEDS);
        assertThat(events).as("events").isGreaterThan(SEEDS);
    }

    /** One operation in ten has no outcome, and about as many revisions have no acknowledged write. */
    @Test
    void resolvesManyRevisionsThatNobodyAcknowledged() {
        for (long seed = 1; seed <= 4; seed++) {
            History history = Simulation.run(seed,
                    new Scenario(2_000, 10, 6, 4, 10, true, true, true, false));
            assertThat(RevisionChecker.check(history, 1_000_000)).as("seed " + seed)
                    .isInstanceOfSatisfying(Verdict.Passed.class,
                            passed -> assertThat(passed.figures().holes()).isGreaterThan(50));
        }
    }

    /** Most orders of the writes with unknown outcomes contradict later reads of their keys. */
    @Test
    void endsWaysThatContradictWhatWasSeenLater() {
        for (long seed = 1; seed <= 20; seed++) {
            History history = Simulation.run(seed,
                    new Scenario(500, 20, 6, 0, 20, true, true, true, false));
            assertThat(RevisionChecker.check(history, 20_000)).as("seed " + seed)
                    .isInstanceOf(Verdict.Passed.class);
        }
    }
}
