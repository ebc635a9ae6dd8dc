// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.kit;

import io.jangada.raftnode.Clock;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.zip.CRC32C;

/** The events of a run: all of them as a hash, the last ones as text. */
public final class Trace {
    private static final int LINES_MAX = 2_000;
    /** The golden ratio as an odd number, whose bits have no pattern. */
    private static final long MIX = 0x9E3779B97F4A7C15L;

    private final Clock clock;
    private final CRC32C hash = new CRC32C();
    private final ArrayDeque<String> last = new ArrayDeque<>();
    private final RarePoints marks = new RarePoints();
    private long events;
    private long counted;

    public Trace(Clock clock) {
        this.clock = clock;
    }

    /** Adds an event with a line of text. */
    public void tell(String what) {
        String line = String.format(Locale.ROOT, "%.6f ", clock.nanos() / 1e9) + what;
        hash.update(line.getBytes(StandardCharsets.UTF_8));
        events++;
        last.add(line);
        if (last.size() > LINES_MAX) {
            last.remove();
        }
    }

    /** Adds an event to the hash only. Use this for events that are too frequent to log. */
    public void count(long one, long other) {
        counted = mixed(mixed(counted, one), other);
        events++;
    }

    private static long mixed(long before, long next) {
        long product = (before ^ next) * MIX;
        return product ^ product >>> Integer.SIZE;
    }

    /** The counters of the rare points. */
    public RarePoints marks() {
        return marks;
    }

    /** The hash of all events. Two runs with the same events have the same hash. */
    public long hash() {
        return mixed(mixed(counted, events), hash.getValue());
    }

    public List<String> lines() {
        return new ArrayList<>(last);
    }
}
