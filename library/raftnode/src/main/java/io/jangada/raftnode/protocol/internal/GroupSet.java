// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.util.Set;
import java.util.TreeSet;

/**
 * A set of groups in a message, which may be too large to list in full. Immutable.
 *
 * @param named at most {@link #COUNT_MAX} groups of the set
 * @param andOthers whether the set has more groups; the receiver must then assume that it has any group
 */
public record GroupSet(Set<Long> named, boolean andOthers) {
    /** The most groups that one field of a message lists. */
    public static final int COUNT_MAX = 1_000;
    public static final GroupSet NONE = new GroupSet(Set.of(), false);
    public static final GroupSet ANY = new GroupSet(Set.of(), true);

    public GroupSet {
        named = Set.copyOf(named);
    }

    /** The set of {@code groups}. If there are too many, it names those with the lowest numbers. */
    public static GroupSet of(Set<Long> groups) {
        if (groups.isEmpty()) {
            return NONE;
        }
        Set<Long> first = new TreeSet<>(groups.stream().sorted().limit(COUNT_MAX).toList());
        return new GroupSet(first, first.size() < groups.size());
    }

    /** Whether {@code group} is in the set, or may be among the groups that it does not name. */
    public boolean mayContain(long group) {
        return andOthers || named.contains(group);
    }

    void write(FieldWriter out) {
        out.flag(andOthers).set(named, out::int64);
    }

    static GroupSet read(FieldReader in) {
        boolean andOthers = in.flag();
        return new GroupSet(in.set(COUNT_MAX, in::int64), andOthers);
    }
}
