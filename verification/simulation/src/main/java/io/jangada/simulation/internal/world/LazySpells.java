// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.simulation.internal.seed.Chance;
import java.time.Duration;

/**
 * Switches each member's lazy mode on and off at random, regardless of its clients, for one seed in
 * three. Lazy mode may delay applying entries, but must have no other effect.
 */
final class LazySpells {
    private static final Duration SHORT = Duration.ofMillis(5);
    private static final Duration LONG = Duration.ofSeconds(3);

    private LazySpells() {}

    static void start(long seed, RaftNode<?> node, EventLoop loop) {
        if (Chance.of(seed, "laziness").once(3)) {
            GroupInternals group = GroupInternals.of(node);
            group.mayApplyLate(_ -> true);
            next(group, loop, Chance.of(seed, "laziness of member " + node.status().memberId()));
        }
    }

    private static void next(GroupInternals group, EventLoop loop, Chance chance) {
        group.lazy(!chance.once(3));
        loop.schedule(() -> next(group, loop, chance), chance.nanos(SHORT, LONG));
    }
}
