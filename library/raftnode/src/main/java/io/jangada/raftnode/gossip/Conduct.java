// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.host.Fields;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The part of an introduction by which members notice that they differ in what must be the same. Immutable.
 *
 * @param millis the sender's time of day; 0 if an earlier version does not say it
 * @param skipped by group, the entries that the sender has skipped
 * @param disputed the groups in which the sender has applied an entry that the recipient has skipped
 */
public record Conduct(long millis, Map<Long, Set<EntryId>> skipped, Set<Long> disputed) {

    /** Groups in one note. Very few groups have entries to skip. */
    static final int GROUPS_MAX = 16;
    /** What an earlier version says. */
    static final Conduct UNKNOWN = new Conduct(0, Map.of(), Set.of());

    public Conduct {
        skipped = Map.copyOf(skipped);
        disputed = Set.copyOf(disputed);
    }

    void put(ByteBuffer target) {
        target.putLong(millis);
        Fields.put(target, new TreeMap<>(skipped), ids -> Fields.put(target, new TreeSet<>(ids),
                id -> Fields.put(target, id)));
        Fields.put(target, new TreeSet<>(disputed), target::putLong);
    }

    static Conduct read(ByteBuffer source) {
        return new Conduct(source.getLong(),
                Fields.map(source, GROUPS_MAX, () -> new TreeSet<>(Fields.list(source,
                        GroupConfig.SKIPPED_ENTRIES_MAX, () -> Fields.id(source)))),
                new TreeSet<>(Fields.list(source, GROUPS_MAX, source::getLong)));
    }
}
