// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.StorageAppend;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.HistoryId;
import io.jangada.raftnode.protocol.internal.LogMatching;
import io.jangada.raftnode.state.HistoryFile.Row;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Knows the {@link HistoryId} of this member's log. The log itself has the ID, until a snapshot replaces its entry. From then on the
 * {@link HistoryFile} has it. Release 0.7.0 ignores that file, and a damaged log is replaced without it. So a row counts only if the log
 * fits it, and a compacted log without a row has the ID 0.
 *
 * <p>Thread-safe: one lock for changes, never held while it writes; readers take none.
 */
public final class OwnHistory {
    private static final long PAGE_BYTES = 1 << 16;

    private final long group;
    private final HistoryFile file;
    /** The first entry with data, while it is not committed; otherwise zero. */
    private EntryId pending = EntryId.ZERO;
    /** By index, where each term begins from that entry on, and the end of the log. */
    private final NavigableMap<Long, Long> pendingTerms = new TreeMap<>();
    private long pendingEnd;
    /** Written under the lock, read by any thread. */
    private volatile HistoryId id = HistoryId.OPEN;
    /** See {@link #cameFrom}. Written under the lock, read by any thread. */
    private volatile long source;

    /** For a member without a log, or before {@link #load}. */
    public OwnHistory(long group, HistoryFile file) {
        this.group = group;
        this.file = file;
    }

    /** Like {@link #read}, for a group that starts. Deletes a row that does not fit, because the log could grow to fit it. */
    public void load(StoredGroup log, long appliedIndex) throws IOException {
        Optional<Row> before = file.get(group);
        read(log, appliedIndex);
        if (before.isPresent() && !before.equals(file.get(group))) {
            file.save(group);
        }
    }

    /** Finds the ID of {@code log}, beside a state that has the entries up to {@code appliedIndex}. Blocks, and writes nothing. */
    public void read(StoredGroup log, long appliedIndex) throws IOException {
        long lastIndex = LogMatching.lastIndex(log);
        Optional<Row> row = file.get(group);
        if (row.isEmpty() || !fits(row.get(), log, lastIndex)) {
            file.remove(group);
            row = Optional.of(new Row(log.mark().id(), 0))
                    .filter(start -> !Generations.isPastStart(start.at()));
        }
        if (row.isEmpty() || row.get().number() != 0) {
            id = new HistoryId(row.map(Row::number).orElse(0L), true);
            return;
        }
        long commit = Math.max(log.hardState().commit(),
                appliedIndex <= lastIndex ? appliedIndex : 0);
        for (long next = row.get().at().index() + 1; next <= lastIndex && !id.isCommitted();) {
            List<Entry> page = log.read(next, PAGE_BYTES);
            append(page, 0);
            commitTo(commit);
            next += page.size();
        }
    }

    private static boolean fits(Row row, StoredGroup log, long lastIndex) throws IOException {
        EntryId mark = log.mark().id();
        EntryId at = row.at();
        if (at.index() <= mark.index()) {
            return row.number() == 0
                    ? at.equals(mark)
                    : Generations.range(at.term()) == Generations.range(mark.term());
        }
        if (at.index() > lastIndex) {
            return false;
        }
        Entry entry = log.read(at.index(), 0).getFirst();
        return entry.id().equals(at)
                && (row.number() == 0 || HistoryId.numberOf(entry) == row.number());
    }

    public HistoryId id() {
        return id;
    }

    /** Whether {@code peer} has sent this start of the group the entry with the ID. That proves more than its report, which may be older. */
    public boolean cameFrom(long peer) {
        return source == peer;
    }

    /** Whether {@code message} would let the entry with an uncommitted ID stay, because the log matches the leader's there or beyond. */
    public synchronized boolean isConfirmedBy(Message message) {
        return pending.index() != 0 && switch (message) {
            case Message.AppendRequest append -> hasPending(append.previous())
                    || append.entries().stream().anyMatch(entry -> entry.id().equals(pending));
            case Message.InstallSnapshot offer -> hasPending(offer.snapshot().id());
            default -> false;
        };
    }

    private boolean hasPending(EntryId entry) {
        Map.Entry<Long, Long> term = pendingTerms.floorEntry(entry.index());
        return term != null && term.getValue() == entry.term() && entry.index() <= pendingEnd;
    }

    /** Follows the log, to which the core adds {@code next} under {@code leader}. Returns whether the peers need a new report. */
    public boolean follow(StorageAppend next, long leader) {
        if (id.isCommitted() && next.snapshot().isEmpty()) {
            return false;
        }
        synchronized (this) {
            HistoryId before = id;
            if (!next.snapshot().isEmpty()) {
                install(next.snapshot(), leader);
            }
            append(next.entries(), leader);
            commitTo(next.hardState().commit());
            return !id.equals(before);
        }
    }

    /* A leader without an ID may only have lost it in a rollback, so the member keeps its own. */
    private void install(Snapshot snapshot, long leader) {
        if (!id.isKnown()) {
            settle(HistoryId.of(snapshot));
            source = leader;
        }
    }

    private synchronized void append(List<Entry> entries, long leader) {
        if (id.isCommitted() || entries.isEmpty()) {
            return;
        }
        pendingTerms.tailMap(entries.getFirst().index()).clear();
        if (entries.getFirst().index() <= pending.index()) {
            settle(HistoryId.OPEN);
        }
        for (Entry entry : entries) {
            if (pending.index() == 0 && !entry.data().isEmpty()) {
                id = new HistoryId(HistoryId.numberOf(entry), false);
                pending = entry.id();
                source = leader;
            }
            if (pending.index() != 0 && !pendingTerms.containsValue(entry.term())) {
                pendingTerms.put(entry.index(), entry.term());
            }
        }
        pendingEnd = entries.getLast().index();
    }

    private void settle(HistoryId next) {
        id = next;
        pending = EntryId.ZERO;
        pendingTerms.clear();
    }

    private synchronized void commitTo(long index) {
        if (pending.index() == 0 || index < pending.index()) {
            return;
        }
        if (id.number() == 0) {
            file.remove(group);
        } else {
            file.put(group, new Row(pending, id.number()));
        }
        settle(new HistoryId(id.number(), true));
    }

    /** Stores the ID of a leader's {@code snapshot}. The row fits the log once that snapshot has replaced it. Blocks. */
    public void offered(Snapshot snapshot) throws IOException {
        HistoryId offered = HistoryId.of(snapshot);
        synchronized (this) {
            if (id.contradicts(offered)) {
                throw new IOException("the snapshot belongs to history " + offered
                        + " of the group, but this member has history " + id);
            }
            boolean needsRow = !offered.equals(HistoryId.NONE)
                    && Generations.isPastStart(snapshot.id());
            if (!id.isKnown() && needsRow) {
                file.put(group, new Row(snapshot.id(), offered.number()));
            } else if (!id.isKnown()) {
                file.remove(group);
            }
        }
        file.save(group);
    }

    /** Makes the ID durable, before a snapshot replaces its entry. Blocks if it is new. */
    public void save() throws IOException {
        file.save(group);
    }

    /** Forgets the ID, because a repair has emptied the log. The row on the disk does not fit an empty log. */
    public synchronized void clear() {
        settle(HistoryId.OPEN);
        source = 0;
        file.remove(group);
    }
}
