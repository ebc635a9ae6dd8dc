// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;

/** Chooses the calls that the scheduler refuses when waiting does not help. Pure functions; the caller has the scheduler's lock. */
final class Victims {
    /** Smaller differences do not count, and the newest loses. So a storm of new connections does not end the old ones that do the work. */
    private static final long STEP_BYTES = 128 << 10;

    private Victims() {}

    /** The calls that hold memory in {@code lane}, on the heaviest connection of the heaviest client. The heaviest call comes first. */
    static List<Call> heaviest(Clients clients, Lane lane) {
        int index = lane.index();
        Client client = heaviest(clients.all(), one -> one.used[index]);
        Client.Connection connection = heaviest(client.connections.values(),
                one -> one.used[index]);
        return connection.calls.toList().stream().filter(call -> call.used[index] > 0)
                .sorted(Comparator.comparingLong(call -> call.used[index] / STEP_BYTES)).toList()
                .reversed();
    }

    private static <T> T heaviest(Collection<T> oldestFirst, ToLongFunction<T> bytes) {
        T heaviest = null;
        long stepsMax = 1;
        for (T one : oldestFirst) {
            long steps = Math.ceilDiv(bytes.applyAsLong(one), STEP_BYTES);
            if (steps >= stepsMax) {
                stepsMax = steps;
                heaviest = one;
            }
        }
        return Objects.requireNonNull(heaviest,
                "internal error: the scheduler is above its memory limit, but no"
                        + " client holds memory; please report this bug");
    }

    /** The calls that hold memory in {@code lane} and wait for their clients. Those of the heaviest client come first. */
    static List<Call> stalled(Clients clients, Lane lane) {
        int index = lane.index();
        return clients.all().stream().filter(client -> client.used[index] > 0)
                .sorted(Comparator.comparingLong(client -> -client.used[index]))
                .flatMap(client -> client.connections.values().stream())
                .filter(connection -> connection.used[index] > 0)
                .flatMap(connection -> connection.calls.toList().stream())
                .filter(call -> call.used[index] > 0 && call.stalledTicks() > 0).toList();
    }
}
