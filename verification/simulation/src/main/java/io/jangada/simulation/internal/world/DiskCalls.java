// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.simulation.Fault;
import io.jangada.simulation.internal.check.LogSpace;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.DiskFaults;
import java.time.Duration;
import java.util.Set;

/**
 * Causes faults while a running member reads its log (ADR 15). If a background thread reads old entries back, the read may
 * be slow. If the log's thread copies a group's entries to a new segment, the machine may crash.
 */
public final class DiskCalls {
    private static final int CRASH_ONE_IN = 3;
    /** The minimum time between two such crashes. A busy log copies entries many times a second. */
    private static final long CRASHES_APART_NANOS = Duration.ofSeconds(4).toNanos();
    /** Roughly how many disk operations the log needs to write and rename a new segment. */
    private static final int REWRITE_OPERATIONS = 10;
    private static final int SLOW_ONE_IN = 8;
    private static final Duration SLOW = Duration.ofMillis(300);

    private final World world;
    private final Chance chance;
    private Set<Fault> faults;
    private boolean waits;
    private long nextCrashNanos;

    DiskCalls(World world) {
        this.world = world;
        chance = Chance.of(world.scenario().seed(), "disk calls");
        faults = world.scenario().faults();
    }

    /** Causes no more faults. */
    public void end() {
        faults = Set.of();
    }

    /** Returns the faults for the disk of {@code seat}. */
    DiskFaults of(Seat seat) {
        return (call, path) -> {
            world.flags().check("the disk");
            if (call == DiskCall.READ && seat.process().isPresent() && LogSpace.isSegment(path)) {
                reads(seat, world.loops().current());
            }
            return seat.trouble().at(call, path);
        };
    }

    private void reads(Seat seat, String loop) {
        if (loop.startsWith("wal-")) {
            world.marks().see(RarePoints.Point.LOG_REWRITTEN);
            long now = world.loops().clock().nanos();
            if (faults.contains(Fault.CRASH) && now >= nextCrashNanos
                    && chance.once(CRASH_ONE_IN)) {
                nextCrashNanos = now + CRASHES_APART_NANOS;
                world.marks().see(RarePoints.Point.CRASH_IN_A_REWRITE);
                seat.disk().crashAt(
                        seat.disk().operations() + chance.between(1, REWRITE_OPERATIONS));
            }
        } else if (loop.startsWith("background-")) {
            world.marks().see(RarePoints.Point.ENTRIES_READ_BACK);
            if (faults.contains(Fault.SLOW_DISK) && !waits && chance.once(SLOW_ONE_IN)) {
                // Meanwhile the log may move the entries, or use their file again.
                waits = true;
                try {
                    world.loops().runFor(chance.span(World.SHORT, SLOW));
                } finally {
                    waits = false;
                }
            }
        }
    }
}
