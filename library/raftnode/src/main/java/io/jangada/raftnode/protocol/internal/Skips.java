// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.util.Map;
import java.util.Set;

/**
 * The part of an introduction that shows whether two members skip the same entries. Immutable.
 *
 * @param skipped by group, the entries that the sender has skipped
 * @param disputed the groups in which the sender has applied an entry that the receiver has skipped
 */
public record Skips(Map<Long, Set<EntryId>> skipped, Set<Long> disputed) {
    /** The most groups in each of the two collections. Very few groups have entries to skip. */
    public static final int GROUPS_MAX = 16;
    public static final Skips NONE = new Skips(Map.of(), Set.of());

    public Skips {
        skipped = Map.copyOf(skipped);
        disputed = Set.copyOf(disputed);
    }

    /** Whether this names no group. */
    public boolean isEmpty() {
        return skipped.isEmpty() && disputed.isEmpty();
    }

    /** The entries of {@code group} that the sender has skipped. */
    public Set<EntryId> skippedIn(long group) {
        return skipped.getOrDefault(group, Set.of());
    }

    void write(FieldWriter out) {
        out.map(skipped, ids -> out.set(ids, out::entryId));
        out.set(disputed, out::int64);
    }

    static Skips read(FieldReader in) {
        return new Skips(
                in.map(GROUPS_MAX, () -> in.set(GroupConfig.SKIPPED_ENTRIES_MAX, in::entryId)),
                in.set(GROUPS_MAX, in::int64));
    }
}
