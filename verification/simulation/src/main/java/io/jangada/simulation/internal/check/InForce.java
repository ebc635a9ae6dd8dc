// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.Clock;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The configurations that each member uses. The checks see a member only from time to time. So they
 * also accept the configuration that the member has just replaced: the member may have counted
 * votes by it.
 */
final class InForce {
    private static final long MOMENT_NANOS = 1_000_000;

    private static final class History {
        private ConfState last;
        private Set<ConfState> onlyLast;
        /** For each configuration, the time at which the check first saw it replaced. */
        private final Map<ConfState, Long> replaced = new HashMap<>();

        History(ConfState first) {
            last = first;
            onlyLast = Set.of(first);
        }
    }

    private final Clock clock;
    private final Map<Long, History> histories = new HashMap<>();

    InForce(Clock clock) {
        this.clock = clock;
    }

    /** Records that {@code member} uses the configuration {@code conf}. */
    void look(long member, ConfState conf) {
        History history = histories.computeIfAbsent(member, _ -> new History(conf));
        if (!history.last.equals(conf)) {
            history.replaced.put(history.last, clock.nanos());
            history.last = conf;
            history.onlyLast = Set.of(conf);
        }
    }

    /** Called when a process of {@code member} starts. */
    void began(long member) {
        histories.remove(member);
    }

    /**
     * Returns the configurations that {@code member} uses or has just replaced; an empty set if the
     * check has not seen it.
     */
    Set<ConfState> of(long member) {
        History history = histories.get(member);
        if (history == null) {
            return Set.of();
        }
        if (history.replaced.isEmpty()) {
            return history.onlyLast;
        }
        history.replaced.values().removeIf(when -> clock.nanos() - when > MOMENT_NANOS);
        Set<ConfState> all = new HashSet<>(history.replaced.keySet());
        all.add(history.last);
        return Collections.unmodifiableSet(all);
    }
}
