// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raftnode.repair.ReportedGroup;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The groups that met a condition at the last update. It spares each introduction a walk over all groups. Thread-safe: a concurrent map.
 */
final class GroupFilter {
    private final Predicate<ReportedGroup> condition;
    private final Map<Long, ReportedGroup> matches = new ConcurrentSkipListMap<>();

    GroupFilter(Predicate<ReportedGroup> condition) {
        this.condition = condition;
    }

    /** Tests {@code group} again; it is null if the host no longer has it. */
    void update(long id, @Nullable ReportedGroup group) {
        if (group != null && condition.test(group)) {
            matches.put(id, group);
        } else {
            matches.remove(id);
        }
    }

    /** The groups that still meet the condition, by rising number. */
    Stream<ReportedGroup> stream() {
        return matches.values().stream().filter(condition);
    }

    boolean isEmpty() {
        for (ReportedGroup group : matches.values()) {
            if (condition.test(group)) {
                return false;
            }
        }
        return true;
    }
}
