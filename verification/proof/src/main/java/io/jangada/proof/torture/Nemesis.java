// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.torture;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Makes one or two faults at a time, and each kind equally often. Between faults it pauses, and mostly waits until every member is ready.
 * Belongs to one thread.
 */
final class Nemesis {
    private static final int CALM_MILLIS_MIN = 500;
    private static final int CALM_MILLIS_MAX = 2_500;
    private static final int FAULT_MILLIS_MIN = 500;
    private static final int FAULT_MILLIS_MAX = 5_000;
    /** After one of this many faults, the next one does not wait for recovery. */
    private static final int SKIPPED_RECOVERY_ONE_IN = 5;
    /** On an overloaded machine, three members may need over 20 s to start. */
    private static final long RECOVERY_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);
    private static final int LOOK_MILLIS = 100;

    private final Cluster cluster;
    private final List<FaultKind> kinds;
    private final SplittableRandom random;
    private final Faults faults;
    private final Clock clock;
    private final Consumer<String> timeline;
    private final Deque<FaultKind> dealt = new ArrayDeque<>();
    private final Map<FaultKind, Integer> counts = new EnumMap<>(FaultKind.class);
    private int exits;

    /**
     * Creates the thread's source of faults.
     *
     * @param timeline gets a line when a fault begins and when it ends
     */
    Nemesis(Cluster cluster, Collection<FaultKind> kinds, long seed, Clock clock,
            Consumer<String> timeline) {
        this.cluster = cluster;
        this.kinds = kinds.stream().sorted().toList();
        this.clock = clock;
        this.timeline = timeline;
        random = new SplittableRandom(seed ^ 0x6661756c74L);
        faults = new Faults(cluster, random.split());
    }

    /**
     * Makes faults until {@code plannedNanos}, and until each kind has happened once. All faults have ended when it returns.
     *
     * @param hasWritten whether a write has been acknowledged; the first fault waits for that, since an empty store can lose nothing
     */
    void run(long plannedNanos, BooleanSupplier hasWritten)
            throws IOException, InterruptedException {
        if (kinds.isEmpty()) {
            TimeUnit.NANOSECONDS.sleep(plannedNanos - clock.nanos());
            return;
        }
        await(hasWritten, Long.MAX_VALUE);
        while (pause(between(CALM_MILLIS_MIN, CALM_MILLIS_MAX), endNanos(plannedNanos))) {
            long endNanos = endNanos(plannedNanos);
            List<FaultKind> chosen = choose();
            List<Fault> begun = new ArrayList<>();
            try {
                for (FaultKind kind : chosen) {
                    Fault fault = faults.next(kind);
                    begun.add(fault);
                    log("begin", fault);
                    fault.begin();
                    counts.merge(kind, 1, Integer::sum);
                }
                pause(between(FAULT_MILLIS_MIN, FAULT_MILLIS_MAX), endNanos);
            } finally {
                for (Fault fault : begun) {
                    fault.end();
                    log("end", fault);
                }
                restartEnded();
            }
            // A cluster that never recovers reveals few errors. So most faults wait for recovery, and some do not.
            if (random.nextInt(SKIPPED_RECOVERY_ONE_IN) != 0) {
                await(cluster::isReady, endNanos(plannedNanos));
            }
        }
    }

    /** Without this, a slow machine would pass a run that has left out a kind of fault. */
    private long endNanos(long plannedNanos) {
        return counts.keySet().containsAll(kinds) ? plannedNanos : Long.MAX_VALUE;
    }

    private void await(BooleanSupplier condition, long endNanos) throws InterruptedException {
        long last = Math.min(endNanos, clock.nanos() + RECOVERY_NANOS_MAX);
        while (clock.nanos() < last && !condition.getAsBoolean()) {
            pause(LOOK_MILLIS, last);
        }
    }

    /** Restarts members that exited on their own, as an init system would. */
    private void restartEnded() throws IOException {
        for (Member member : cluster.members()) {
            if (!member.isAlive()) {
                exits++;
                timeline.accept(String.format(Locale.ROOT,
                        "%9.3f s  %s has exited on its own; restarting it", clock.seconds(),
                        member.name()));
                member.start();
            }
        }
    }

    private List<FaultKind> choose() {
        Set<FaultKind> chosen = new HashSet<>(Set.of(deal()));
        if (random.nextInt(3) == 0) {
            chosen.add(deal());
        }
        return chosen.stream().sorted().toList();
    }

    /** Draws from a deck of all kinds. Shuffles a new deck when the old one is empty. */
    private FaultKind deal() {
        if (dealt.isEmpty()) {
            List<FaultKind> deck = new ArrayList<>(kinds);
            Collections.shuffle(deck, new Random(random.nextLong()));
            dealt.addAll(deck);
        }
        return dealt.removeFirst();
    }

    private int between(int least, int most) {
        return least + random.nextInt(most - least + 1);
    }

    /** Sleeps for {@code millis}, but not beyond {@code endNanos}. Returns false once {@code endNanos} is reached. */
    private boolean pause(int millis, long endNanos) throws InterruptedException {
        long left = endNanos - clock.nanos();
        TimeUnit.NANOSECONDS
                .sleep(Math.max(0, Math.min(TimeUnit.MILLISECONDS.toNanos(millis), left)));
        return clock.nanos() < endNanos;
    }

    private void log(String what, Fault fault) {
        timeline.accept(String.format(Locale.ROOT, "%9.3f s  %-5s %s", clock.seconds(), what,
                fault.text()));
    }

    /** How many faults of each kind were made. */
    Map<FaultKind, Integer> counts() {
        return Map.copyOf(counts);
    }

    /** How many times a member exited on its own. */
    int exits() {
        return exits;
    }
}
