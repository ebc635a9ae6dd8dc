// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.simulation.Fault;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.Simulation;
import io.jangada.simulation.Verdict;
import java.time.Duration;
import java.util.EnumSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Repair runs whose groups have a {@code DirectoryState}. */
@Tag("thorough")
class DirectoryRunTest {
    @ParameterizedTest
    @ValueSource(longs = {0, 4, 8, 12, 16, 20, 24, 28})
    void keepsItsPromises(long offset) {
        Scenario scenario = Scenario.of(RepairRun.ALONE_SEED + RepairRun.DIRECTORY_SEED + offset,
                EnumSet.allOf(Fault.class), Duration.ofSeconds(30));

        assertThat(Simulation.run(scenario)).isNotInstanceOf(Verdict.Broken.class);
    }
}
