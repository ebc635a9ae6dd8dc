// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raft.model.EntryId;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The entries of a group that this member does not give to its state machine, because the state machine cannot apply them. All members must
 * skip the same entries, or their states differ. So members tell each other which entries they have skipped, and the minority stops.
 *
 * <p>Thread-safe: the apply loop writes what it has done, any thread reads it, and the node loop owns what peers have said.
 */
public final class SkippedEntries {
    private final Set<EntryId> toSkip;
    /** Peers that have applied what this member has skipped. */
    private final Set<Long> appliers = new HashSet<>();
    /** Peers that have skipped what this member has applied. */
    private final Set<Long> skippers = new HashSet<>();
    /* Written by the apply loop, read by any thread. */
    private volatile Set<EntryId> skipped = Set.of();
    private volatile long appliedFrom;
    private volatile long appliedTo;

    /** @param applied the index up to which the state was complete at the start */
    public SkippedEntries(Set<EntryId> toSkip, long applied) {
        this.toSkip = Set.copyOf(toSkip);
        restored(applied);
    }

    // The apply loop.

    /** Whether to skip the entry {@code id}, which is about to be applied. */
    public boolean skips(EntryId id) {
        if (toSkip.isEmpty() || !toSkip.contains(id)) {
            return false;
        }
        Set<EntryId> more = new TreeSet<>(skipped);
        more.add(id);
        skipped = Set.copyOf(more);
        return true;
    }

    /** All entries up to {@code index} are applied or skipped. */
    public void appliedTo(long index) {
        appliedTo = index;
    }

    /** A snapshot has brought the state up to {@code index}: what it includes is not this member's decision. */
    public void restored(long index) {
        appliedFrom = index;
        appliedTo = index;
    }

    // Any thread.

    Set<EntryId> skipped() {
        return skipped;
    }

    /** Whether this member has applied one of {@code others}. */
    boolean hasApplied(Set<EntryId> others) {
        Set<EntryId> own = skipped;
        return others.stream().anyMatch(id -> id.index() > appliedFrom && id.index() <= appliedTo
                && !own.contains(id));
    }

    // The node loop.

    /**
     * Takes what {@code peer} says.
     *
     * @param isDisputed whether the peer has applied what this member has skipped
     * @param others the entries that the peer has skipped
     * @param members how many members the group has
     * @return why this member must stop; empty if it need not
     */
    Optional<String> heard(long peer, boolean isDisputed, Set<EntryId> others, int members) {
        if (isDisputed && !skipped.isEmpty()) {
            appliers.add(peer);
        }
        if (hasApplied(others)) {
            skippers.add(peer);
        }
        if (appliers.size() * 2 >= members) {
            return Optional.of("this member has skipped entries that others have applied: "
                    + skipped + ", applied by " + hex(appliers));
        }
        return skippers.size() * 2 > members
                ? Optional.of("this member has applied entries that others have skipped: " + others
                        + ", skipped by " + hex(skippers))
                : Optional.empty();
    }

    /** Whether {@code peer} has decided otherwise than this member. */
    boolean differs(long peer) {
        return appliers.contains(peer) || skippers.contains(peer);
    }

    private static Set<String> hex(Set<Long> members) {
        Set<String> ids = new TreeSet<>();
        members.forEach(id -> ids.add(Long.toHexString(id)));
        return ids;
    }
}
