// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import java.util.Map;
import java.util.TreeMap;

/** Cuts maps to the size that a message or the member's record holds. */
final class Maps {
    private Maps() {}

    /** The first {@code countMax} entries in the order of {@code values}, as a sorted map. */
    static <V> Map<Long, V> first(Map<Long, V> values, int countMax) {
        Map<Long, V> first = new TreeMap<>();
        values.entrySet().stream().limit(countMax)
                .forEach(one -> first.put(one.getKey(), one.getValue()));
        return first;
    }
}
