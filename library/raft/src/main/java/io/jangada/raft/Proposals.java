// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Appends proposals to the leader's log: commands up to the limit on uncommitted bytes, and one
 * change of membership at a time (Raft thesis 3.5, 4.1). Belongs to the core's thread.
 */
final class Proposals {
    private final Raft raft;
    /** The commit index at the election. The limit counts all later entries, also those of earlier terms. */
    private final long inheritedCommit;
    private long uncommittedBytes;

    /**
     * The highest index at which the log may have a change of membership. The leader accepts a new
     * change only after it has applied this index (Raft thesis 4.1). A new leader starts with its
     * last index, because it does not search its log for changes.
     */
    private long pendingConfIndex;

    Proposals(Raft raft) {
        this.raft = raft;
        pendingConfIndex = raft.log().lastIndex();
        inheritedCommit = raft.log().committed();
        uncommittedBytes = raft.log().uncommittedBytes();
    }

    long pendingConfIndex() {
        return pendingConfIndex;
    }

    long uncommittedBytes() {
        return uncommittedBytes;
    }

    /** Appends {@code proposal} or refuses it. Sends nothing. */
    ProposeOutcome take(Message.Propose proposal) {
        List<Entry> entries = proposal.entries();
        long pendingBefore = pendingConfIndex;
        if (raft.membership().hasConfChange(entries)) {
            if (!raft.membership().canDecode(entries)) {
                return new ProposeOutcome.Dropped(DropReason.MALFORMED, raft.id());
            }
            entries = withConfChangesChecked(entries);
        }
        if (append(entries)) {
            return new ProposeOutcome.Appended(raft.log().last());
        }
        pendingConfIndex = pendingBefore;
        return new ProposeOutcome.Dropped(DropReason.UNCOMMITTED_LIMIT, raft.id());
    }

    /** Replaces each change that cannot be made now with an empty entry. */
    private List<Entry> withConfChangesChecked(List<Entry> entries) {
        var checked = new ArrayList<Entry>(entries.size());
        for (Entry entry : entries) {
            checked.add(entry.type() == EntryType.NORMAL
                    ? entry
                    : withConfChangeChecked(entry, raft.log().lastIndex() + checked.size() + 1));
        }
        return checked;
    }

    private Entry withConfChangeChecked(Entry entry, long index) {
        ConfChange change = raft.membership().decode(entry).orElseThrow();
        Optional<ConfChangeRefusal> refusal = raft.membership().refusal(change, pendingConfIndex);
        if (refusal.isPresent() && raft.config().validateConfChanges()) {
            raft.tracer().confChangeRefused(change, raft.tracker().config(), refusal.get());
            return Entry.proposed(EntryType.NORMAL, Bytes.EMPTY);
        }
        pendingConfIndex = index;
        return entry;
    }

    /**
     * Appends {@code entries} to the log. This member's own acknowledgement counts once they are
     * durable, like that of any other voter.
     *
     * @return false if there would be too many uncommitted bytes
     */
    boolean append(List<Entry> entries) {
        long bytes = Replicator.payloadBytes(entries);
        if (!takeUncommitted(bytes)) {
            raft.tracer().uncommittedLimitReached();
            return false;
        }
        var placed = new ArrayList<Entry>(entries.size());
        long index = raft.log().lastIndex();
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            index++;
            boolean isPlaced = entry.term() == raft.term() && entry.index() == index;
            placed.add(
                    isPlaced ? entry : new Entry(raft.term(), index, entry.type(), entry.data()));
        }
        raft.log().append(placed);
        raft.outbox().sendAfterAppend(
                new Message.AppendResponse(raft.id(), raft.id(), raft.term(), index));
        return true;
    }

    /**
     * The first uncommitted proposal may have any size; otherwise a large one could never succeed.
     * Entries without payload are always accepted, so that new leaders and changes of membership
     * are never blocked.
     */
    private boolean takeUncommitted(long bytes) {
        long max = raft.config().maxUncommittedBytes();
        if (max > 0 && bytes > 0 && uncommittedBytes > 0 && uncommittedBytes + bytes > max) {
            return false;
        }
        uncommittedBytes += bytes;
        return true;
    }

    /** Notes that {@code entries} are applied. Some may have been on the disk at the election, and so were never counted. */
    void release(List<Entry> entries) {
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            bytes += entry.index() > inheritedCommit ? entry.data().size() : 0;
        }
        uncommittedBytes = Math.max(0, uncommittedBytes - bytes);
    }
}
