// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import java.util.Set;
import java.util.TreeSet;

/**
 * Some groups of a host, as a note names them. Immutable.
 *
 * @param named at most {@link #COUNT_MAX}
 * @param andOthers whether there are more than these, any of which may be meant
 */
public record Groups(Set<Long> named, boolean andOthers) {
    /** Groups in one note. */
    public static final int COUNT_MAX = 1_000;
    public static final Groups NONE = new Groups(Set.of(), false);
    public static final Groups ANY = new Groups(Set.of(), true);

    public Groups {
        named = Set.copyOf(named);
    }

    /** Names the lowest of {@code groups}. */
    public static Groups of(Set<Long> groups) {
        Set<Long> first = new TreeSet<>(groups.stream().sorted().limit(COUNT_MAX).toList());
        return new Groups(first, first.size() < groups.size());
    }

    /** Whether {@code group} is, or may be, one of them. */
    public boolean mayContain(long group) {
        return andOthers || named.contains(group);
    }
}
