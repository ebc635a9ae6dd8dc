// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.internal.LazyGroup;
import java.time.Duration;

/** In one seed of three, each member is lazy at random times, whatever its clients do. That may delay what it applies, and nothing else. */
final class LazySpells {
    private static final Duration SHORT = Duration.ofMillis(5);
    private static final Duration LONG = Duration.ofSeconds(3);

    private LazySpells() {}

    static void start(long seed, RaftNode<?> node, EventLoop loop) {
        if (Chance.of(seed, "laziness").once(3)) {
            next(LazyGroup.of(node::addObserver, command -> true), loop,
                    Chance.of(seed, "laziness of member " + node.status().memberId()));
        }
    }

    private static void next(LazyGroup group, EventLoop loop, Chance chance) {
        group.lazy(!chance.once(3));
        loop.schedule(() -> next(group, loop, chance), chance.nanos(SHORT, LONG));
    }
}
