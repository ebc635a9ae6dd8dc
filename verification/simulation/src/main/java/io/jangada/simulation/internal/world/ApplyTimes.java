// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.seed.Seeds;
import java.time.Duration;

/** The virtual time that the servers' state machines need to apply commands. */
public final class ApplyTimes {
    private static final Duration COMMAND_QUICK = Duration.ofMillis(1);
    private static final Duration COMMAND_SLOW = Duration.ofMillis(50);

    private ApplyTimes() {}

    /** In one seed of five, about half of the members are slow, each with its own speed. The others need no time. */
    public static long commandNanos(long seed, long member) {
        Chance own = Chance.of(seed, "speed of member " + member);
        return !Seeds.hasSlowStateMachines(seed) || own.once(2)
                ? 0
                : own.nanos(COMMAND_QUICK, COMMAND_SLOW);
    }

    /**
     * The time that the slowest member needs for the longest log. Applied entries count too, because a member pays for a batch only after
     * it has applied the batch.
     */
    static Duration wholeLog(World world) {
        long slowestNanos = world.present().stream()
                .mapToLong(seat -> commandNanos(world.scenario().seed(), seat.id()))
                .reduce(0, Math::max);
        long lastIndex = world.processes().stream()
                .mapToLong(process -> process.node().status().last().index())
                .reduce(world.commitMax(), Math::max);
        return Duration.ofNanos(slowestNanos * lastIndex);
    }
}
