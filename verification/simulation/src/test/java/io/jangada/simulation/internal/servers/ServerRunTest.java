// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.internal.apply.Applier;
import io.jangada.simulation.Fault;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.Simulation;
import io.jangada.simulation.Verdict;
import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.workload.LockScripts;
import io.jangada.simulation.internal.workload.Setup;
import io.jangada.simulation.internal.workload.Shortage;
import java.time.Duration;
import java.util.EnumSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs of whole servers, without the other parts of their seeds. */
@Tag("thorough")
@Tag("seeds")
class ServerRunTest {
    private final Trace trace = new Trace(() -> 0);

    @Test
    void explainsBothKeysOfAWaiterThatLogsInAgain() {
        runWithoutFaults().play(LockScripts::endTokenOfWaiter);

        assertThat(trace.lines())
                .anyMatch(line -> line.matches(".*(Lock|Campaign) UNAUTHENTICATED.*"));
    }

    /* If ten waiters took their places before that watcher began, the checker would have too many orders to try. */
    @Test
    void watchesAllKeysBeforeTheFirstWorkload() {
        runWithoutFaults().play(_ -> assertThat(trace.lines())
                .anyMatch(line -> line.contains("Watch begins at revision")));
    }

    private ServerRun runWithoutFaults() {
        Scenario scenario = Scenario.of(ServerRun.ALONE_SEED, EnumSet.noneOf(Fault.class),
                Duration.ofSeconds(10));
        var setup = new Setup(true, Setup.SIMPLE_TOKENS, Duration.ofMinutes(5), Shortage.NONE,
                Applier.VERSION);
        return new ServerRun(scenario, setup, trace);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, 3, 4})
    void keepsItsPromisesAndRepeatsItself(long offset) {
        Scenario scenario = Scenario.of(ServerRun.ALONE_SEED + offset, EnumSet.allOf(Fault.class),
                Duration.ofSeconds(30));

        assertThat(Simulation.run(scenario)).isInstanceOf(Verdict.Kept.class)
                .isEqualTo(Simulation.run(scenario));
    }
}
