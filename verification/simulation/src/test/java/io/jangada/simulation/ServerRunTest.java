// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.EnumSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs of whole servers, without the other parts of their seeds. */
@Tag("thorough")
class ServerRunTest {
    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, 3, 27_010_200_085L}) // In the last one, two waiters for a lock lose their token.
    void keepsItsPromisesAndRepeatsItself(long offset) {
        Scenario scenario = Scenario.of(ServerRun.ALONE_SEED + offset, EnumSet.allOf(Fault.class),
                Duration.ofSeconds(30));

        assertThat(Simulation.run(scenario)).isInstanceOf(Verdict.Kept.class)
                .isEqualTo(Simulation.run(scenario));
    }
}
