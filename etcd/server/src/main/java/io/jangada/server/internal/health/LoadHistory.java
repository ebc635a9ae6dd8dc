// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.server.internal.scheduler.ClientName;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Load;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Remembers the scheduler's long waits and refusals for {@link History#MEMORY}. Belongs to the server loop. */
final class LoadHistory {
    /** Shorter waits are the normal way to take turns. */
    static final Duration LONG_WAIT = Duration.ofSeconds(1);
    /** A lane is slow once it has had long waits for this time. Right after a pause of the process, every wait looks long. */
    private static final Duration LASTING = Duration.ofMillis(500);

    private final RecentClients clients;
    private final RefusalLog log;
    private final Map<Lane, Long> longWaitsSinceNanos = new EnumMap<>(Lane.class);
    private final Map<Lane, Slow> slow = new EnumMap<>(Lane.class);
    private final Map<Lane, Refusals> refusals = new EnumMap<>(Lane.class);
    private final Refusals rateRefusals = new Refusals("rate_limit");
    private Optional<ClientName> mostRefused = Optional.empty();

    private record Slow(long nanos, Load.OfLane counts) {}

    /** The refusals with one cause. */
    private final class Refusals {
        private final String cause;
        private long count;
        private long lastNanos;

        Refusals(String cause) {
            this.cause = cause;
        }

        void update(long nowNanos, long total) {
            if (total > count) {
                log.add(cause, total - count);
                mostRefused = clients.mostRefused();
                count = total;
                lastNanos = nowNanos;
            }
        }

        boolean areRecent(long nowNanos) {
            return count > 0 && isRecent(lastNanos, nowNanos);
        }
    }

    LoadHistory(RecentClients clients, RefusalLog log) {
        this.clients = clients;
        this.log = log;
    }

    /** Records {@code load}, and returns the facts. Called at least once a second. */
    LoadFacts observe(long nowNanos, Load load) {
        for (Load.OfLane counts : load.lanes()) {
            observeWaits(nowNanos, counts);
            refusals.computeIfAbsent(counts.lane(), lane -> new Refusals(LoadNames.label(lane)))
                    .update(nowNanos, counts.refusals());
        }
        rateRefusals.update(nowNanos, load.rateRefusals());
        log.maybeWrite(nowNanos, mostRefused.map(LoadNames::quoted).orElse("unknown"));
        clients.tick();
        slow.values().removeIf(lane -> !isRecent(lane.nanos, nowNanos));
        List<Lane> refusing = refusals.entrySet().stream()
                .filter(lane -> lane.getValue().areRecent(nowNanos))
                .map(Map.Entry::getKey).toList();
        return new LoadFacts(slow.values().stream().map(Slow::counts).toList(), refusing,
                rateRefusals.areRecent(nowNanos), mostRefused);
    }

    private void observeWaits(long nowNanos, Load.OfLane counts) {
        if (counts.longestWaitNanos() < LONG_WAIT.toNanos()) {
            longWaitsSinceNanos.remove(counts.lane());
            return;
        }
        long sinceNanos = longWaitsSinceNanos.computeIfAbsent(counts.lane(), _ -> nowNanos);
        if (nowNanos - sinceNanos >= LASTING.toNanos()) {
            slow.put(counts.lane(), new Slow(nowNanos, counts));
        }
    }

    private static boolean isRecent(long nanos, long nowNanos) {
        return nowNanos - nanos < History.MEMORY.toNanos();
    }
}
