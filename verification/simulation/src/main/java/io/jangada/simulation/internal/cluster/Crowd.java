// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.cluster;

import io.jangada.simulation.Size;
import io.jangada.simulation.internal.client.Connection;
import io.jangada.simulation.internal.kit.Scenarios;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.world.ClientNetwork;
import io.jangada.simulation.internal.world.ServerProcess;
import io.jangada.simulation.internal.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Clients that send requests at the same time to the same member, like the threads of one program
 * over one connection. A crowd often has only one client.
 */
final class Crowd {
    private static final Duration QUICK = Duration.ofNanos(30_000);
    private static final int WINDOW_BYTES = 64 << 10;
    private static final long SECOND_NANOS = 1_000_000_000;

    private final World world;
    private final ClientNetwork network;
    private final long first;
    private final Chance chance;
    private final Map<ServerProcess, Connection> connections = new HashMap<>();
    /** The clients that send a request at the next turn. */
    private final List<Runnable> waiting = new ArrayList<>();
    /** The number of requests in the last turn. The pause after them grows with it. */
    private int askedCount = 1;
    /** The time of the next turn, if the scenario limits the requests per second. */
    private long nextNanos;
    /** The member that got the last requests. */
    private @Nullable ServerProcess asked;
    private long askedNanos;

    /** Creates an empty crowd. {@code first} is the ID of its first client. */
    Crowd(World world, ClientNetwork network, long first) {
        this.world = world;
        this.network = network;
        this.first = first;
        chance = Chance.of(world.scenario().seed(), "client " + first);
    }

    /** The random generator of the crowd and its clients. */
    Chance chance() {
        return chance;
    }

    /** Runs {@code ask} at the next turn of the crowd. */
    void await(Runnable ask) {
        waiting.add(ask);
        if (waiting.size() == 1) {
            world.later(pause().plus(world.idleSpells().left()), this::turn);
        }
    }

    private Duration pause() {
        int rate = world.scenario().count(Size.RATE);
        if (rate == 0) {
            return chance.span(QUICK, world.scenario().options().pause())
                    .multipliedBy(askedCount);
        }
        long turnNanos = SECOND_NANOS * Scenarios.crowds(world.scenario()) * askedCount / rate;
        long now = now();
        nextNanos = Math.max(now, nextNanos + chance.below(2 * turnNanos + 1));
        return Duration.ofNanos(nextNanos - now);
    }

    private void turn() {
        List<Runnable> all = List.copyOf(waiting);
        waiting.clear();
        askedCount = all.size();
        all.forEach(Runnable::run);
    }

    /** Chooses one of {@code processes}. Requests of the same moment go to the same one. */
    ServerProcess choose(List<ServerProcess> processes) {
        if (asked == null || askedNanos != now() || !processes.contains(asked)) {
            asked = chance.oneOf(processes);
            askedNanos = now();
        }
        return asked;
    }

    Connection connection(ServerProcess to) {
        connections.values().removeIf(Connection::isOver);
        return connections.computeIfAbsent(to,
                _ -> new Connection(network, network.dial(first, to), WINDOW_BYTES));
    }

    private long now() {
        return world.loops().clock().nanos();
    }
}
