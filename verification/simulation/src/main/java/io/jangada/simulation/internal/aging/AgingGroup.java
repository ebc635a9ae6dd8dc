// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.aging;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.simulation.internal.seed.Chance;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What the operator of a {@link LongRun} knows of a group: its hosts, and what each of its generations has acknowledged. */
final class AgingGroup {
    final long number;
    final List<Long> founders;
    /** The voters of the valid generation. */
    final Set<Long> voters;
    /** By voter, an index that it has stored and applied. */
    final Map<Long, Long> held = new TreeMap<>();

    private final long snapshotCount;
    private final long catchUpEntries;
    private final Map<Long, Acknowledged> outdated = new TreeMap<>();
    private Acknowledged valid = new Acknowledged(0, "");
    private boolean mayHaveRivals;
    private int writeCount;

    AgingGroup(long number, Collection<Long> founders, Chance chance) {
        this.number = number;
        this.founders = List.copyOf(founders);
        voters = new TreeSet<>(founders);
        snapshotCount = chance.oneOf(List.of(7L, 40L, 100_000L));
        catchUpEntries = chance.oneOf(List.of(0L, 5_000L));
    }

    GroupConfig config(GroupStart how, Collection<Long> members) {
        return Testbed.config(number, how, members)
                .snapshotCount(snapshotCount).catchUpEntries(catchUpEntries).build();
    }

    /** What the valid generation has acknowledged. */
    Acknowledged history() {
        return valid;
    }

    /** What the generation on {@code host} has acknowledged. */
    Acknowledged historyOn(long host) {
        return outdated.getOrDefault(host, valid);
    }

    /** The hosts that still have a generation which a recovery has given up. */
    Set<Long> outdated() {
        return outdated.keySet();
    }

    /** Whether an outdated member has recovered the group. If it had not heard of the recovery before, all members stop. */
    boolean mayHaveRivals() {
        return mayHaveRivals;
    }

    boolean mayFence(long host) {
        return mayHaveRivals || outdated.containsKey(host);
    }

    Bytes nextWrite() {
        return Bytes.utf8(Journal.prefix(number) + ++writeCount);
    }

    /** Gives up all other members for {@code survivor}. */
    void recovered(long survivor, Acknowledged kept) {
        mayHaveRivals |= outdated.containsKey(survivor);
        voters.forEach(voter -> outdated.put(voter, valid));
        outdated.remove(survivor);
        voters.clear();
        voters.add(survivor);
        held.clear();
        valid = kept;
    }

    /** Notes that only the valid generation is left. */
    void cleared() {
        outdated.clear();
        mayHaveRivals = false;
    }

    @Override
    public String toString() {
        return "group " + number + "/" + valid.generation + " on " + voters;
    }
}
