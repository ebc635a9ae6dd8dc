// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.simulation.internal.kit.RarePoints;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;

/** Names the rare points that a run can reach. Code behind a point that no run reaches is not tested. */
public final class Marks {
    private Marks() {}

    /** The names of all points. */
    public static SortedSet<String> all() {
        return RarePoints.all();
    }

    /** Returns the names that are missing in {@code seen}. */
    public static List<String> missing(Map<String, Long> seen) {
        List<String> missing = new ArrayList<>(all());
        missing.removeAll(seen.keySet());
        return missing;
    }
}
