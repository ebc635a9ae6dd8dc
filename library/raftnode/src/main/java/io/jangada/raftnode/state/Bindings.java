// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Snapshot;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.protocol.internal.ConfChangeEntries;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.RepairEntries;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Which log counts for each member of a group, and the ID of this member's own log. All bindings are committed, so this member may take
 * them from any entry, snapshot or peer, in any order. They must be {@linkplain #save saved} before a snapshot replaces their entries.
 *
 * <p>Thread-safe: one lock for changes; readers take none.
 */
public final class Bindings {
    private final long group;
    private final BindingsFile file;
    /** Written under the lock, read by any thread. */
    private volatile BindingsFile.Table table;

    public Bindings(long group, BindingsFile file) {
        this.group = group;
        this.file = file;
        table = file.get(group);
    }

    public Binding of(long member) {
        return table.byMember().getOrDefault(member, Binding.NONE);
    }

    /** The ID of the log on this disk; 0 if no repair has bound it. */
    public long ownLogId() {
        return table.own().index();
    }

    /** Whether an earlier release has marked the log on this disk, because it may stem from another history. No repair binds such a log. */
    public boolean isStray() {
        return file.get(group).isStray();
    }

    /** Whether a group that starts with {@code log} is stray. Clears the mark of a log that has given up its entries, or was recovered. Blocks. */
    public boolean keepsStrayMark(EntryId log) throws IOException {
        if (isStray() && !Generations.isPastStart(log)) {
            file.clearStrayMark(group);
            save();
        }
        return isStray();
    }

    /** Records that {@code binding} names the log on this disk. */
    public synchronized void claim(Binding binding) {
        set(new EntryId(binding.at().term(), binding.logId()), table.byMember());
    }

    /** Takes a committed entry from the log. */
    public void replay(Entry entry) {
        if (entry.type() != EntryType.NORMAL) {
            apply(entry.id(), ConfChangeEntries.plain(ConfChangeEntries.open(entry)));
        }
    }

    /** Takes the committed change of the entry {@code id}. */
    public synchronized void apply(EntryId id, ConfChange plain) {
        for (ConfChangeSingle one : plain.changes()) {
            learn(one.nodeId(),
                    RepairEntries.apply(of(one.nodeId()), id, one.type(), plain.context()));
        }
    }

    /** Takes a binding, unless a later one is known. */
    public synchronized void learn(long member, Binding told) {
        if (told.at().compareTo(of(member).at()) <= 0) {
            return;
        }
        Map<Long, Binding> next = new TreeMap<>(table.byMember());
        next.put(member, told);
        if (next.size() > Binding.COUNT_MAX) {
            next.values().remove(Collections.min(next.values(), Comparator.comparing(Binding::at)));
        }
        set(table.own(), next);
    }

    /** The item for the offer of a snapshot; empty if the group has no bindings. */
    public Optional<Member> ofSnapshot() {
        return Optional.of(table.byMember()).filter(all -> !all.isEmpty()).map(Binding::carrier);
    }

    /** Takes the bindings that come with a leader's {@code snapshot}, durably. Blocks. */
    public void offered(Snapshot snapshot) throws IOException {
        retainGeneration(snapshot.id().term());
        Binding.ofSnapshot(snapshot.data()).forEach(this::learn);
        save();
    }

    /** Drops all that belongs to another generation than {@code term}. */
    public synchronized void retainGeneration(long term) {
        Predicate<EntryId> isOther = id -> Generations.range(id.term()) != Generations.range(term);
        Map<Long, Binding> next = new TreeMap<>(table.byMember());
        next.values().removeIf(one -> isOther.test(one.at()));
        set(isOther.test(table.own()) ? EntryId.ZERO : table.own(), next);
    }

    /** Lets any log of {@code members} count again, whatever the entries before {@code at} say. For a forced cluster, which keeps its log. */
    public synchronized void clear(EntryId at, Set<Long> members) {
        file.clearStrayMark(group);
        set(EntryId.ZERO, Map.of());
        members.forEach(member -> learn(member, new Binding(at, 0, 0, false)));
    }

    /** Drops all but the {@code demotion} of {@code member}, whose old log may stem from another history. */
    public synchronized void keepOnly(long member, Binding demotion) {
        set(EntryId.ZERO, Map.of(member, demotion));
    }

    private void set(EntryId own, Map<Long, Binding> byMember) {
        table = file.put(group, own, byMember);
    }

    public boolean isSaved() {
        return file.isSaved(group);
    }

    /** Makes the bindings durable. Blocks if they have changed. */
    public void save() throws IOException {
        file.save(group);
    }
}
