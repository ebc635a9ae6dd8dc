// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.log;

import io.jangada.raft.confchange.internal.Changed;
import io.jangada.raft.confchange.internal.Changer;
import io.jangada.raft.confchange.internal.ConfChangeException;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Invariant;
import io.jangada.raft.model.InvariantViolation;
import io.jangada.raft.storage.CompactedException;
import io.jangada.raft.storage.Storage;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupLimits;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.protocol.internal.ConfChangeEntries;
import io.jangada.raftnode.protocol.internal.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A state's position, and all entries that a member has after it, committed or not. Immutable.
 *
 * <p>A survivor must keep the entries that it does not know to be committed. A follower learns of a commit after the client does, and
 * stores the commit index later still, so these entries include acknowledged writes. The others among them do no harm: their proposers
 * got no answer or an unknown outcome, never a refusal (law 11). A member that wins an election commits its whole log for the same reason
 * (Raft thesis 3.6.2).
 *
 * @param base the position of the state
 * @param entries in the order of the log; the state has none of them
 */
public record LogTail(AppliedState base, List<Entry> entries) {
    public LogTail {
        entries = List.copyOf(entries);
    }

    /**
     * The tail of a state that may have advanced since {@code entries} were read. If the state has
     * applied a different entry at one of their indexes, a leader has replaced that entry and all
     * later ones. So none of those was committed.
     */
    public static LogTail after(AppliedState base, List<Entry> entries) {
        boolean isReplaced = entries.stream().anyMatch(
                entry -> entry.index() == base.index() && entry.term() != base.last().term());
        return new LogTail(base, isReplaced
                ? List.of()
                : entries.stream().filter(entry -> entry.index() > base.index()).toList());
    }

    /** The entries of {@code storage} after {@code index}, which must all be in memory. */
    public static List<Entry> entriesAfter(Storage storage, long index) {
        if (index >= storage.lastIndex()) {
            return List.of();
        }
        try {
            return List.copyOf(storage.entries(index + 1, storage.lastIndex() + 1, Long.MAX_VALUE));
        } catch (CompactedException _) {
            throw new InvariantViolation(
                    "the entries after index " + index
                            + " are needed, but the Raft log starts at index "
                            + storage.firstIndex());
        }
    }

    /** This tail with a stand-in for each command that {@code config} skips. */
    public LogTail skipping(GroupConfig config, UnaryOperator<Entry> standIn) {
        return new LogTail(base, entries.stream()
                .map(entry -> entry.type() == EntryType.NORMAL
                        && config.skippedEntries().contains(entry.id())
                                ? standIn.apply(entry)
                                : entry)
                .toList());
    }

    /** The last entry. */
    public EntryId last() {
        return entries.isEmpty() ? base.last() : entries.getLast().id();
    }

    /** The members after the last entry. */
    public ConfState members() {
        ConfState members = base.confState();
        for (Entry entry : entries) {
            members = entry.type() == EntryType.NORMAL ? members : after(entry, members);
        }
        return members;
    }

    /** The number of commands and changes after the index {@code commit}. */
    public long uncommittedCount(long commit) {
        return entries.stream().filter(entry -> entry.index() > commit && !entry.data().isEmpty())
                .count();
    }

    /**
     * Applies all entries, on the caller's thread.
     *
     * @param machine has the state at {@link #base}
     * @param config has the limits of a batch
     */
    public void applyTo(StateMachine<?> machine, GroupConfig config) {
        ConfState members = base.confState();
        List<Command> commands = new ArrayList<>();
        for (Entry entry : entries) {
            if (entry.type() != EntryType.NORMAL) {
                apply(machine, commands, config.limits());
                commands.clear();
                members = change(machine, entry, members);
                continue;
            }
            Envelope.check(entry.data(), entry.id());
            if (!entry.data().isEmpty()) {
                commands.add(new Command(entry.id(), Envelope.body(entry.data())));
            }
        }
        apply(machine, commands, config.limits());
    }

    private static void apply(StateMachine<?> machine, List<Command> commands, GroupLimits limits) {
        for (int begin = 0; begin < commands.size();) {
            List<Command> batch = firstBatch(commands.subList(begin, commands.size()), limits);
            int count = applyBatch(machine, batch);
            Invariant.check(count > 0 && count <= batch.size(),
                    "the state machine returned %s results for %s commands, but must return one result for each applied command",
                    count,
                    batch.size());
            begin += count;
        }
    }

    private static int applyBatch(StateMachine<?> machine, List<Command> batch) {
        try {
            return machine.apply(batch).size();
        } catch (RuntimeException own) { // No group runs yet that would log the entry.
            own.addSuppressed(new IllegalStateException(
                    "the state machine failed to apply a batch of entries index="
                            + batch.getFirst().index() + " term="
                            + batch.getFirst().term() + " lastIndex=" + batch.getLast().index()));
            throw own;
        }
    }

    private static List<Command> firstBatch(List<Command> commands, GroupLimits limits) {
        int countMax = Math.min(commands.size(), limits.applyBatchCountMax());
        long bytes = commands.getFirst().data().size();
        int count = 1;
        while (count < countMax
                && bytes + commands.get(count).data().size() <= limits.applyBatchBytesMax()) {
            bytes += commands.get(count++).data().size();
        }
        return List.copyOf(commands.subList(0, count));
    }

    private static ConfState change(StateMachine<?> machine, Entry entry, ConfState before) {
        ConfChange change = ConfChangeEntries.open(entry);
        Envelope.check(change.context(), entry.id());
        ConfState after = after(entry, before);
        machine.applyConfChange(entry.id(), ConfChangeEntries.plain(change), after);
        return after;
    }

    private static ConfState after(Entry change, ConfState before) {
        try {
            // Nothing is sent, so the members' windows of one message do not matter.
            Changed from = Changer.restore(before, change.index(), 1, 0);
            return new Changer(from, change.index(), 1, 0).change(ConfChangeEntries.open(change))
                    .config().toConfState();
        } catch (ConfChangeException impossible) {
            throw new InvariantViolation(
                    "the Raft log is inconsistent: the membership change in entry " + change.id()
                            + " cannot be applied to the configuration " + before + ": "
                            + impossible.getMessage());
        }
    }
}
