// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.Clock;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.DurableLog;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers for each member an old acknowledgement, with many forced batches after it. Damage to a
 * few sectors cannot hit the old entry and all these batches. So the member must notice the damage,
 * and must not take it for the end of its log.
 */
final class OldPromises {
    private static final int BATCHES = 40;
    /** Acknowledgements within this time belong to the same force. */
    private static final long APART_NANOS = 1_000_000;

    private record Promise(EntryId id, long nanos) {}

    private final Clock clock;
    private final Map<Long, ArrayDeque<Promise>> promises = new HashMap<>();
    /** For each member whose disk was damaged and not read since, its old acknowledgement. */
    private final Map<Long, EntryId> damaged = new HashMap<>();

    OldPromises(Clock clock) {
        this.clock = clock;
    }

    /**
     * Records that {@code member} acknowledges the entry at {@code index} to the leader of
     * {@code term}.
     */
    void acknowledged(long member, long term, long index) {
        ArrayDeque<Promise> known = promises.computeIfAbsent(member,
                _ -> new ArrayDeque<>());
        if (known.isEmpty() || clock.nanos() - known.getLast().nanos() > APART_NANOS) {
            known.add(new Promise(new EntryId(term, index), clock.nanos()));
            if (known.size() > BATCHES) {
                known.remove();
            }
        }
    }

    /**
     * Records that {@code member} lost data. {@code byDamage} says whether only a few sectors were
     * damaged.
     */
    void lost(long member, boolean byDamage) {
        ArrayDeque<Promise> known = promises.remove(member);
        if (byDamage && known != null && known.size() == BATCHES) {
            damaged.put(member, known.getFirst().id());
        }
    }

    /**
     * Checks the {@code log} that {@code member} starts with. The argument is empty if the member
     * noticed the damage.
     */
    void found(long member, Optional<DurableLog> log) {
        EntryId old = damaged.remove(member);
        if (old != null && log.filter(found -> found.lacks(old)).isPresent()) {
            throw new BrokenPromise("damage is not taken for the end of the log", "member " + member
                    + " had acknowledged " + old + " long before, and finds a log up to "
                    + log.get().last());
        }
    }
}
