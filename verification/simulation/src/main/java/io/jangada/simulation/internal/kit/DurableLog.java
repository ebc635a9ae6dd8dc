// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.kit;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.HardState;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.WalRecovery;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The content of a member's log while its process is down. Immutable.
 *
 * @param hardState the last hard state
 * @param begin the entry before the first one of the log
 * @param entries the entries of the log
 * @param changes the indexes of its changes of membership
 * @param applicable the entries that a state machine gets: all but the empty ones of new leaders
 */
public record DurableLog(HardState hardState, EntryId begin, List<EntryId> entries,
        List<Long> changes,
        List<EntryId> applicable) {

    private static final DurableLog EMPTY = new DurableLog(HardState.EMPTY, EntryId.ZERO,
            List.of(), List.of(), List.of());

    public DurableLog {
        entries = List.copyOf(entries);
        changes = List.copyOf(changes);
        applicable = List.copyOf(applicable);
    }

    /** Reads the log in {@code directory}. Returns nothing if the log is damaged or unreadable. */
    public static Optional<DurableLog> read(MemoryDisk disk, Path directory, WalConfig config,
            WalIdentity identity, long group) {
        try {
            for (WalRecovery.Group found : Wal.read(disk, directory, config, identity)) {
                if (found.group() == group) {
                    return Optional.of(of(found));
                }
            }
            return Optional.of(EMPTY);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Drops the entries if a snapshot of a later term has replaced them. */
    private static DurableLog of(WalRecovery.Group found) {
        List<Entry> entries = found.entries();
        boolean ends = !entries.isEmpty()
                && entries.getFirst().term() < found.mark().id().term();
        List<Entry> kept = ends ? List.of() : entries;
        return new DurableLog(found.hardState(), found.mark().id(),
                kept.stream().map(Entry::id).toList(),
                kept.stream().filter(entry -> entry.type() != EntryType.NORMAL).map(Entry::index)
                        .toList(),
                kept.stream().filter(entry -> entry.type() != EntryType.NORMAL
                        || !entry.data().isEmpty()).map(Entry::id).toList());
    }

    /**
     * The indexes of the membership changes that the member does not know to be committed, given
     * this log and its {@code applied} index.
     */
    public List<Long> openChanges(long applied) {
        return changes.stream().filter(index -> index > Math.max(hardState.commit(), applied))
                .toList();
    }

    /** Returns the last entry, or the one before the log if the log is empty. */
    public EntryId last() {
        return entries.isEmpty() ? begin : entries.getLast();
    }

    /** Whether the log is empty and has no hard state, as on a new member. */
    public boolean isEmpty() {
        return equals(EMPTY);
    }

    /**
     * Whether the log reaches {@code index}. If {@code term} is not null, the entry there must be
     * of that term.
     */
    public boolean has(long index, @Nullable Long term) {
        long position = index - begin.index() - 1;
        return position < 0 || (position < entries.size()
                && (term == null || entries.get((int) position).term() == term));
    }

    /**
     * Whether the log lacks entries that the member acknowledged. {@code promised} has the
     * acknowledged index, and the term in which the member acknowledged it.
     */
    public boolean lacks(EntryId promised) {
        EntryId last = last();
        return hardState.term() < promised.term()
                || (last.term() <= promised.term() && last.index() < promised.index());
    }
}
