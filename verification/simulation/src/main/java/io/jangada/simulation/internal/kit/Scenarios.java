// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.kit;

import io.jangada.simulation.Scenario;
import io.jangada.simulation.Size;
import io.jangada.simulation.internal.seed.Seeds;
import java.time.Duration;

/** Computes values from a {@link Scenario} that are no part of its API. */
public final class Scenarios {
    private Scenarios() {}

    /** The number of crowds that the clients form. The last crowd may be smaller. */
    public static int crowds(Scenario scenario) {
        return Math.ceilDiv(scenario.count(Size.CLIENTS), scenario.count(Size.CROWD));
    }

    /** Whether all faults are {@linkplain Seeds#MILD_FAULTS mild}. */
    public static boolean isMild(Scenario scenario) {
        return Seeds.MILD_FAULTS.containsAll(scenario.faults());
    }

    /** The time of a tick of the members. */
    public static Duration tick(Scenario scenario) {
        return Duration.ofMillis(scenario.count(Size.TICK));
    }

    /** The minimum time after which a member without a leader campaigns. */
    public static Duration electionTimeout(Scenario scenario) {
        return tick(scenario).multipliedBy(scenario.options().electionTicks());
    }
}
