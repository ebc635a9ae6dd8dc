// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import io.jangada.simulation.internal.kit.BrokenPromise;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the logs of all leaders, as far as they have sent them. A leader never changes entries of
 * its own log. Equal entries have equal predecessors. Later leaders have all committed entries. No
 * leader has two unapplied changes of membership (Raft thesis 3.2: leader append-only, log
 * matching, leader completeness; 4.1).
 */
final class LeaderLogs {
    /** An entry's predecessor and content. */
    private record Place(EntryId before, int data, boolean changesMembers) {}

    /** A committed entry: its own term, and the latest term in which it can have been committed. */
    private record Committed(long term, long by) {}

    private final Map<EntryId, Place> places = new HashMap<>();
    /** For each leader's term, the terms of the entries in its log, by index. */
    private final Map<Long, Map<Long, Long>> logs = new HashMap<>();
    /** The committed entries by index. */
    private final TreeMap<Long, Committed> committed = new TreeMap<>();

    /**
     * Checks the entries of {@code append} as a leader sends it.
     *
     * @param applied the leader's applied index; it was not higher when the leader appended the
     *     last of these entries
     */
    void sent(Message.AppendRequest append, long applied) {
        holds(append.term(), append.previous());
        EntryId before = append.previous();
        for (Entry entry : append.entries()) {
            holds(append.term(), entry.id());
            follows(entry, before, append.term(), applied);
            before = entry.id();
        }
    }

    /**
     * Records that the leader of {@code term} has {@code id} in its log, and checks that against
     * its earlier messages and the committed entries.
     */
    private void holds(long term, EntryId id) {
        Long before = logs.computeIfAbsent(term, _ -> new HashMap<>()).put(id.index(),
                id.term());
        if (before != null && before != id.term()) {
            throw new BrokenPromise("leaders only append", "the leader of term " + term + " had "
                    + new EntryId(before, id.index()) + ", and has " + id);
        }
        Committed settled = committed.get(id.index());
        if (settled != null) {
            compare(term, id, settled);
        }
    }

    private static void compare(long term, EntryId id, Committed settled) {
        if (term > settled.by() && id.term() != settled.term()) {
            throw new BrokenPromise("leaders have what is committed", "the leader of term " + term
                    + " has " + id + ", where an entry of term " + settled.term()
                    + " was committed in term " + settled.by());
        }
    }

    private void follows(Entry entry, EntryId before, long term, long applied) {
        Place place = new Place(before, entry.data().hashCode(),
                entry.type() != EntryType.NORMAL);
        Place known = places.putIfAbsent(entry.id(), place);
        if (known == null && place.changesMembers() && entry.term() == term) {
            changesAlone(entry.id(), before, applied);
        } else if (known != null && !known.equals(place)) {
            throw new BrokenPromise("logs match", "entry " + entry.id() + " is " + place
                    + " to the leader of term " + term + ", and was " + known);
        }
    }

    private void changesAlone(EntryId change, EntryId before, long applied) {
        EntryId one = before;
        while (one.index() > applied) {
            Place place = places.get(one);
            if (place == null) {
                return;
            }
            if (place.changesMembers()) {
                throw new BrokenPromise("one change of members at a time", "with " + applied
                        + " applied, " + change + " changes them, and so does " + one);
            }
            one = place.before();
        }
    }

    /** Whether a member has applied the entry at {@code index}. */
    boolean isCommitted(long index) {
        return committed.containsKey(index);
    }

    /** Called when a member in {@code term} is the first to apply the entry {@code id}. */
    void committed(EntryId id, long term) {
        Committed settled = new Committed(id.term(), term);
        committed.put(id.index(), settled);
        logs.forEach((leader, log) -> {
            Long there = log.get(id.index());
            if (there != null) {
                compare(leader, new EntryId(there, id.index()), settled);
            }
        });
    }

    /** Records the entries up to {@code index} as committed, as far as the leader of {@code term} has sent them. */
    void committedTo(long index, long term) {
        long known = committed.isEmpty() ? 0 : committed.lastKey();
        for (long next = index; next > known; next--) {
            Long there = termAt(term, next);
            if (there == null) {
                return;
            }
            committed(new EntryId(there, next), term);
        }
    }

    /**
     * Returns the term of the entry at {@code index} in the log of the leader of {@code term}; null
     * if the leader has not sent it.
     */
    @Nullable
    Long termAt(long term, long index) {
        Map<Long, Long> log = logs.get(term);
        return log == null ? null : log.get(index);
    }

    /**
     * Compares a member's log with the logs that leaders have sent.
     *
     * @param begin the entry before the first one of {@code log}
     * @return the first two neighbors that no leader had in this order; an empty list if there
     *     are none
     */
    List<EntryId> mismatch(EntryId begin, List<EntryId> log) {
        EntryId before = begin;
        for (EntryId id : log) {
            Place place = places.get(id);
            if (id.term() < before.term() || (place != null && !place.before().equals(before))) {
                return List.of(before, id);
            }
            before = id;
        }
        return List.of();
    }
}
