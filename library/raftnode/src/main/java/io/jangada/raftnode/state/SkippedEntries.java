// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.quorum.IdSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * The entries of a group that this member does not give to its state machine, because the state machine cannot apply them. All members must
 * skip the same entries, or their states differ. So members tell each other which entries they have skipped, and the minority stops. In a
 * tie, the members that skipped stop.
 *
 * <p>Thread-safe: the apply loop publishes its progress as one immutable value, and the node loop owns the sets of peers.
 */
public final class SkippedEntries {
    /** This member has applied the entries in (from, to], except the skipped ones. */
    private record Applied(long from, long to, Set<EntryId> skipped, long lastSkippedIndex) {}

    private final Set<EntryId> toSkip;
    private final UnaryOperator<Entry> standIn;
    /** The peers that have applied an entry that this member has skipped. */
    private IdSet appliers = IdSet.EMPTY;
    /** The peers that have skipped an entry that this member has applied. */
    private IdSet skippers = IdSet.EMPTY;
    /** Written by the apply loop, read by any thread. */
    private volatile Applied applied;

    /** @param applied the state machine's applied index when the group starts */
    public SkippedEntries(Set<EntryId> toSkip, UnaryOperator<Entry> standIn, long applied) {
        this.standIn = standIn;
        this.toSkip = Set.copyOf(toSkip);
        this.applied = new Applied(applied, applied, Set.of(), 0);
    }

    /** Returns whether to skip the next entry, {@code id}, and records it if so. Apply loop. */
    public boolean skips(EntryId id) {
        if (toSkip.isEmpty() || !toSkip.contains(id)) {
            return false;
        }
        Applied before = applied;
        Set<EntryId> more = new TreeSet<>(before.skipped());
        more.add(id);
        applied = new Applied(before.from(), before.to(), Set.copyOf(more), id.index());
        return true;
    }

    /** The index of the last entry that this member has skipped since it started; 0 for none. */
    public long lastIndex() {
        return applied.lastSkippedIndex();
    }

    /** The entry that the state machine gets in place of a skipped one, unless it is empty. */
    public Entry standIn(Entry entry) {
        return standIn.apply(entry);
    }

    /** Records that all entries up to {@code index} are applied or skipped. Apply loop. */
    public void appliedTo(long index) {
        publish(applied.from(), index);
    }

    /** Records that a snapshot has replaced the state up to {@code index}. Those entries no longer count as applied here. Apply loop. */
    public void restored(long index) {
        publish(index, index);
    }

    private void publish(long from, long to) {
        applied = new Applied(from, to, skipped(), lastIndex());
    }

    /** The entries that this member has skipped since it started. Any thread. */
    public Set<EntryId> skipped() {
        return applied.skipped();
    }

    /** Whether this member has applied one of {@code others} since it started or last restored a snapshot. Any thread. */
    public boolean hasAppliedAny(Set<EntryId> others) {
        Applied own = applied;
        return others.stream().anyMatch(id -> id.index() > own.from() && id.index() <= own.to()
                && !own.skipped().contains(id));
    }

    /**
     * Compares the skipped entries of {@code peer} with this member's. Node loop.
     *
     * @param isDisputed whether the peer has applied an entry that this member has skipped
     * @param others the entries that the peer has skipped
     * @param members how many members the group has
     * @return why this member must stop; empty if it need not
     */
    public Optional<String> compare(long peer, boolean isDisputed, Set<EntryId> others,
            int members) {
        if (isDisputed && !skipped().isEmpty()) {
            appliers = appliers.with(peer);
        }
        if (hasAppliedAny(others)) {
            skippers = skippers.with(peer);
        }
        if (appliers.size() * 2 >= members) {
            return Optional
                    .of("this member has skipped entries that others have applied: " + skipped()
                            + ". These entries were applied by members " + hex(appliers));
        }
        return skippers.size() * 2 > members
                ? Optional.of("this member has applied entries that others have skipped: " + others
                        + ". These entries were skipped by members " + hex(skippers))
                : Optional.empty();
    }

    /** Whether one of {@code peer} and this member has skipped an entry that the other has applied. Node loop. */
    public boolean differs(long peer) {
        return appliers.contains(peer) || skippers.contains(peer);
    }

    private static List<String> hex(IdSet members) {
        return members.toList().stream().map(Long::toHexString).toList();
    }
}
