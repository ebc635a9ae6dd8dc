// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.faults;

import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.Applier;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.world.Seat;
import io.jangada.simulation.internal.world.World;
import java.time.Duration;
import java.util.List;

/**
 * Restarts the members one after the other with the next version of the program, while other faults
 * happen. Some members go back to the old version; after all members were upgraded, that may be too
 * late.
 */
final class Upgrades {
    private static final Duration PAUSE = Duration.ofSeconds(3);

    private final World world;
    private final Chance chance;
    private boolean isOpen;
    private boolean over;

    Upgrades(World world) {
        this.world = world;
        chance = Chance.of(world.scenario().seed(), "upgrades");
    }

    /** Starts the upgrade, or continues an interrupted one. */
    void begin() {
        if (!isOpen) {
            isOpen = true;
            next();
        }
    }

    /** Stops upgrading. Each member keeps its version. */
    void end() {
        over = true;
    }

    private void next() {
        if (over) {
            return;
        }
        look();
        List<Seat> next = world.present().stream()
                .filter(seat -> seat.version() == MemberFiles.NEXT_VERSION).toList();
        List<Seat> present = world.present().stream().filter(seat -> !next.contains(seat))
                .toList();
        if (!next.isEmpty() && chance.once(present.isEmpty() ? 2 : 4)) {
            Seat back = chance.oneOf(next);
            world.trace().tell("member " + back.id() + " goes back to the version before");
            world.marks().see(RarePoints.Point.WENT_BACK);
            back.goBack();
            restart(back);
        } else if (!present.isEmpty()) {
            Seat seat = chance.oneOf(present);
            world.trace().tell("member " + seat.id() + " is upgraded");
            seat.upgrade();
            restart(seat);
        }
        isOpen = !present.isEmpty();
        if (isOpen) {
            world.later(chance.span(World.SHORT, PAUSE), this::next);
        }
    }

    private void restart(Seat seat) {
        if (seat.process().isPresent()) {
            world.kill(seat);
            world.later(chance.span(World.SHORT, PAUSE), () -> world.start(seat));
        }
    }

    private void look() {
        world.leader().ifPresent(leader -> {
            try (ReadView view = leader.store().view()) {
                if (Applier.version(view) == MemberFiles.NEXT_VERSION) {
                    world.marks().see(RarePoints.Point.VERSION_RAISED);
                }
            }
        });
    }
}
