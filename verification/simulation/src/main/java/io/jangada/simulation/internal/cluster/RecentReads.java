// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.cluster;

import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.ReadResult;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.world.ServerProcess;
import io.jangada.simulation.internal.world.World;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Sends reads with bounded staleness to random members, from time to time. */
final class RecentReads {
    private static final Duration PAUSE_MAX = Duration.ofSeconds(1);
    private static final Duration LAG_MIN = Duration.ofMillis(20);
    private static final Duration LAG_MAX = Duration.ofSeconds(5);
    /** Allows for rounding, because each member's clock has its own rate. */
    private static final long SLACK_NANOS = 1_000;

    private final World world;
    private final Chance chance;

    RecentReads(World world) {
        this.world = world;
        chance = Chance.of(world.scenario().seed(), "recent reads");
    }

    /** Schedules the first read. Each read schedules the next one. */
    void begin() {
        world.later(chance.span(World.SHORT, PAUSE_MAX).plus(world.idleSpells().left()), () -> {
            List<ServerProcess> processes = world.processes();
            if (!processes.isEmpty()) {
                ServerProcess process = chance.oneOf(processes);
                Duration lag = chance.span(LAG_MIN, LAG_MAX);
                process.application().execute(() -> ask(process, lag));
            }
            begin();
        });
    }

    private void ask(ServerProcess process, Duration lag) {
        long sinceNanos = world.loops().clock().nanos() - process.loops().worldNanos(lag)
                - SLACK_NANOS;
        CompletableFuture<?> _ = process.node().read(Consistency.within(lag))
                .thenAccept(result -> {
                    if (result instanceof ReadResult.Ready(long index)) {
                        world.invariants().servedRecent(process.id(), index, sinceNanos);
                    }
                });
    }
}
