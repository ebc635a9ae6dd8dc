// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs {@link FoundingRules} and {@link RolloutRules} under random commands and faults, in memory. Two clusters never serve, no acknowledged
 * write is lost, "done" is true, and the last rollout ends. {@code -Djangada.seed} sets the first seed, and {@code -Djangada.seeds} their number.
 */
@Tag("slow")
class ChartSimulationTest {
    private static final int STEPS = 50;
    private static final int USUAL_SEEDS = 200;
    private static final List<String> EXPECTED_LINES = List.of("the job survives", "> rollback",
            "> delete claim 0",
            "before the first election", "has no pod, and may hold data",
            "may hold data, and does not answer",
            "has not agreed", "a different set of volumes", "no running member lists this pod",
            "its cluster has 3 members",
            "different leaders", "another job is removing members", "EvictPod", "DeletePod",
            "AddMember", "RemoveMember",
            "DeleteClaim", "remedy: the former number", "remedy: delete the claims");

    @Test
    void noOrderOfCommandsMakesTwoClustersOrLosesAWrite() {
        long first = Long.getLong("jangada.seed", 1);
        int count = Integer.getInteger("jangada.seeds", USUAL_SEEDS);
        System.out
                .println("chart simulation: -Djangada.seed=" + first + " -Djangada.seeds=" + count);
        List<String> unreached = new ArrayList<>(EXPECTED_LINES);
        for (long seed = first; seed < first + count; seed++) {
            unreached.removeIf(run(seed)::contains);
        }
        if (count >= USUAL_SEEDS) {
            assertThat(unreached).as("states that no seed has reached").isEmpty();
        }
    }

    private static String run(long seed) {
        var release = new SimulatedRelease();
        var operator = new RandomOperator(release, seed);
        try {
            for (int step = 0; step < STEPS; step++) {
                operator.step();
            }
            operator.finish();
            return release.logged();
        } catch (AssertionError | RuntimeException failed) {
            throw new AssertionError("-Djangada.seed=" + seed + " -Djangada.seeds=1\n"
                    + release.logged() + "\n" + release.look(false), failed);
        }
    }
}
