// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.seed.Chance;
import java.time.Duration;

/** Holds back all clients of the server's group from time to time, so that it can fall asleep. Only seeds with {@link Shards} do this. */
public final class IdleSpells {
    private static final Duration SPELL_MIN = Duration.ofSeconds(1);
    private static final Duration SPELL_MAX = Duration.ofSeconds(15);

    private final World world;
    private final Chance chance;
    private long idleUntilNanos;

    IdleSpells(World world) {
        this.world = world;
        chance = Chance.of(world.scenario().seed(), "idle spells");
    }

    /** Schedules the first spell. Each spell schedules the next one. */
    public void begin() {
        world.later(chance.span(SPELL_MIN, World.LONG), () -> {
            Duration spell = chance.span(SPELL_MIN, SPELL_MAX);
            idleUntilNanos = world.loops().clock().nanos() + spell.toNanos();
            world.later(spell, () -> {
                if (world.leader().filter(leader -> !leader.loops().isHeldUp()).isPresent()
                        && world.wires().silences().isAsleep(MemberFiles.GROUP)) {
                    world.marks().see(RarePoints.Point.SERVER_GROUP_SLEEPS);
                }
                begin();
            });
        });
    }

    /** The rest of the current spell; zero if there is none. */
    public Duration left() {
        return Duration.ofNanos(Math.max(0, idleUntilNanos - world.loops().clock().nanos()));
    }
}
