// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.RangeOptions.Content;
import io.jangada.mvcc.backend.BackendReader;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.Overlay;
import io.jangada.mvcc.backend.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A transaction. Its reads see its own writes, and all its writes belong to one revision.
 *
 * <p>Belongs to the apply loop. It ends with {@link #commit} or {@link #rollback}, and cannot be
 * used afterwards. A refused call changes nothing, so the transaction may continue.
 */
public final class WriteTxn {
    /**
     * Once the events reach this size, later events omit the previous key-value. Otherwise,
     * revoking a lease with many keys could exhaust the heap.
     */
    static final long EVENT_BYTES_MAX = 16 << 20;

    private final ApplyBatch batch;
    private final Batch changes = new Batch();
    private final BackendReader reader;
    private final long beginRevision;
    private final long compactRevision;
    private final List<Event> events = new ArrayList<>();
    /** The first event of each key; null until a key changes twice. */
    private @Nullable Map<ByteString, Event> firstEvents;
    private long eventBytes;
    /** The history bytes and the leases that this transaction adds to the {@link Usage}. */
    private long historyBytes;
    private int leases;
    /**
     * The size of the key-values that this transaction overwrote or deleted; see
     * {@link ReplacedBytes}.
     */
    private long replacedBytes;
    private boolean ended;

    WriteTxn(ApplyBatch batch, Reads base) {
        this.batch = batch;
        this.reader = new Overlay(changes, base.reader());
        this.beginRevision = base.revision();
        this.compactRevision = base.compactRevision();
    }

    /** The revision before this transaction. */
    public long beginRevision() {
        return beginRevision;
    }

    /** The current revision: {@link #beginRevision()}, plus one once a key has changed. */
    public long revision() {
        return events.isEmpty() ? beginRevision : beginRevision + 1;
    }

    /**
     * The key-values in {@code range}, in ascending order of keys, with this transaction's writes.
     *
     * @throws CompactedException if the requested revision is before the compact revision
     * @throws FutureRevisionException if the requested revision does not exist yet
     */
    public RangeResult range(KeyRange range, RangeOptions options) {
        return countedReads(range).range(range, options);
    }

    /**
     * The first key-values in {@code range}, with this transaction's writes: see
     * {@link ReadView#page}.
     *
     * @throws CompactedException if the requested revision is before the compact revision
     * @throws FutureRevisionException if the requested revision does not exist yet
     */
    public RangePage page(KeyRange range, RangeOptions options, long bytesMax) {
        return countedReads(range).page(range, options, bytesMax);
    }

    /** The latest key-value of {@code key}, with this transaction's writes. */
    public Optional<KeyValue> get(ByteString key) {
        return reads().latest(key);
    }

    /**
     * Puts {@code value} under {@code key}, and attaches the key to the lease {@code leaseId}, or
     * to none if that is 0.
     *
     * @return the previous key-value, if there was one
     * @throws LeaseNotFoundException if there is no such lease
     * @throws IllegalArgumentException if the key is empty
     */
    public Optional<KeyValue> put(ByteString key, ByteString value, long leaseId) {
        return Optional.ofNullable(write(key, value, leaseId, Content.KEYS_AND_VALUES))
                .map(Present::keyValue);
    }

    /**
     * Like {@link #put}, but cheaper: it does not read a long previous value. Watchers that ask for that value still get it, but the event
     * that a {@link CommitListener} gets may lack it.
     *
     * @throws LeaseNotFoundException if there is no such lease
     * @throws IllegalArgumentException if the key is empty
     */
    public void set(ByteString key, ByteString value, long leaseId) {
        var _ = write(key, value, leaseId, Content.KEYS);
    }

    /** Returns the previous put with at least {@code wanted}; null if the key is new. */
    private @Nullable Present write(ByteString key, ByteString value, long leaseId,
            Content wanted) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("the key must not be empty");
        }
        if (leaseId != 0) {
            requireLease(leaseId);
        }
        Version latest = reads().currentRow(key).orElse(null);
        Present previous = latest != null && latest.isPut()
                ? Present.of(key, latest, reader)
                : null;
        if (previous != null && wanted == Content.KEYS_AND_VALUES) {
            previous = previous.whole(reader);
        }
        KeyValue before = previous == null ? null : previous.keyValue();
        long main = beginRevision + 1;
        KeyValue after = before == null
                ? new KeyValue(key, main, main, 1, value, leaseId)
                : new KeyValue(key, before.createRevision(), main, before.version() + 1, value,
                        leaseId);
        ChangeId change = new ChangeId(main, events.size(), EventType.PUT);
        Link link = latest == null
                ? Link.first(change)
                : latest.link().next(change, compactRevision);
        record(link, event(link, after, previous), changes);
        attach(key, before == null ? 0 : before.lease(), leaseId, changes);
        if (previous != null) {
            replacedBytes += Usage.changeBytes(previous);
        }
        return previous;
    }

    /**
     * Deletes the keys in {@code range}.
     *
     * @return the previous key-values, in ascending order of keys
     */
    public List<KeyValue> deleteRange(KeyRange range) {
        List<KeyValue> before = new ArrayList<>();
        deleteRange(range, Content.KEYS_AND_VALUES, before::add);
        return before;
    }

    /**
     * Deletes the keys in {@code range}. Reads one key at a time, so the values need not all fit
     * into memory.
     *
     * @param content the part of the key-values that {@code before} needs; if it needs no
     *     values, it may still get some
     * @param before receives each key-value before its deletion, in ascending order of keys; if
     *     it throws, the caller must {@linkplain #rollback roll back}
     */
    public void deleteRange(KeyRange range, Content content, Consumer<KeyValue> before) {
        if (range.isEmpty()) {
            return;
        }
        if (range.isSingle()) {
            reads().present(range.key(), wantsValues(content)).ifPresent(present -> {
                before.accept(present.keyValue());
                delete(present, changes);
            });
            return;
        }
        Batch deletions = new Batch(); // The cursor reads the changes, so they must not grow yet.
        try (PresentRows rows = new PresentRows(reads(), range)) {
            for (; rows.isValid(); rows.next()) {
                Present found = Present.of(rows.key(), Version.decode(rows.row()), reader);
                Present present = wantsValues(content) ? found.whole(reader) : found;
                before.accept(present.keyValue());
                delete(present, deletions);
            }
        }
        changes.add(deletions);
    }

    private boolean wantsValues(Content content) {
        return content == Content.KEYS_AND_VALUES || eventBytes < EVENT_BYTES_MAX;
    }

    /**
     * Creates a lease.
     *
     * @throws LeaseExistsException if the ID is in use
     * @throws IllegalArgumentException if the ID is 0
     */
    public void grantLease(long id, long ttlSeconds) {
        grantLease(id, ttlSeconds, 0);
    }

    /**
     * Like {@link #grantLease(long, long)}, and stores {@code grantIndex} with the lease.
     *
     * @param grantIndex a number that distinguishes this lease from others with the same ID, such
     *     as the index of its log entry
     */
    public void grantLease(long id, long ttlSeconds, long grantIndex) {
        if (id == 0) {
            throw new IllegalArgumentException("the lease ID must not be 0");
        }
        if (reads().lease(id).isPresent()) {
            throw new LeaseExistsException(id);
        }
        changes.put(Table.LEASE, Rows.number(id), new Lease(id, ttlSeconds).encode(grantIndex, 0));
        leases++;
    }

    /** The grant index of the lease {@code id}; 0 if it has none, or there is no such lease. */
    public long leaseGrantIndex(long id) {
        checkLive();
        return reads().leaseGrantIndex(id);
    }

    /**
     * Stores the remaining time of the lease {@code id}. Does nothing if there is no such lease.
     *
     * @param remainingSeconds the remaining time; a value of 0 or less, or of at least the lease's
     *     time to live, removes the checkpoint
     */
    public void checkpointLease(long id, long remainingSeconds) {
        checkLive();
        reader.get(Table.LEASE, Rows.number(id)).ifPresent(stored -> {
            Lease lease = Lease.decode(stored);
            boolean shortens = remainingSeconds > 0 && remainingSeconds < lease.ttlSeconds();
            changes.put(Table.LEASE, Rows.number(id),
                    lease.encode(Lease.grantIndex(stored), shortens ? remainingSeconds : 0));
        });
    }

    /**
     * Ends a lease and deletes its keys, in ascending order.
     *
     * @throws LeaseNotFoundException if there is no such lease
     */
    public void revokeLease(long id) {
        var _ = revokeLease(id, Integer.MAX_VALUE);
    }

    /**
     * Like {@link #revokeLease(long)}, but if the lease has more than {@code keysMax} keys, this
     * deletes only the first {@code keysMax} and keeps the lease with the others.
     *
     * @return whether the lease has ended
     * @throws LeaseNotFoundException if there is no such lease
     */
    public boolean revokeLease(long id, int keysMax) {
        int eventsBefore = events.size();
        return revokeLease(id, _ -> events.size() - eventsBefore < keysMax);
    }

    /**
     * Like {@link #revokeLease(long)}, but this stops at the first key that {@code mayDelete}
     * refuses, and keeps the lease with that key and the later ones.
     *
     * @return whether the lease has ended
     * @throws LeaseNotFoundException if there is no such lease
     */
    public boolean revokeLease(long id, Predicate<ByteString> mayDelete) {
        requireLease(id);
        Batch deletions = new Batch(); // In their own batch, the deletions need no sorting for each read.
        boolean ends = true;
        for (ByteString key : reads().leaseKeysByPage(id)) {
            if (!mayDelete.test(key)) {
                ends = false;
                break;
            }
            delete(reads().present(key, eventBytes < EVENT_BYTES_MAX)
                    .orElseThrow(() -> new CorruptStoreException(
                            "lease " + Long.toHexString(id)
                                    + " is attached to a key that does not exist")),
                    deletions);
        }
        changes.add(deletions);
        if (ends) {
            changes.delete(Table.LEASE, Rows.number(id));
            leases--;
        }
        return ends;
    }

    /** The lease {@code id}, with this transaction's writes. */
    public Optional<Lease> lease(long id) {
        return reads().lease(id);
    }

    /**
     * The keys that are attached to the lease {@code id}, in ascending order, with this
     * transaction's writes.
     */
    public List<ByteString> leaseKeys(long id) {
        return reads().leaseKeys(id);
    }

    /**
     * Adds the changes to the batch.
     *
     * @return the batch's new revision; one higher than before if a key has changed
     */
    public long commit() {
        long revision = revision();
        end();
        batch.grow(historyBytes, leases);
        batch.committed(changes, events, eventBytes, replacedBytes, revision);
        return revision;
    }

    /** Drops the changes. */
    public void rollback() {
        end();
        batch.rolledBack();
    }

    /** Adds a change of another store to the batch, and ends this transaction: see {@link ApplyBatch#importChange}. */
    void commitImported(ChangeId id, KeyValue changed) {
        ByteString key = changed.key();
        Optional<Version> latest = reads().currentRow(key);
        Optional<KeyValue> before = latest.filter(Version::isPut)
                .map(put -> Present.of(key, put, reader).keyValue());
        record(latest.map(version -> version.link().next(id, compactRevision))
                .orElseGet(() -> Link.first(id)),
                new Event(id.type(), changed, ChangeId.NONE), changes);
        boolean hasLease = changed.lease() != 0 && lease(changed.lease()).isPresent();
        attach(key, before.map(KeyValue::lease).orElse(0L), 0, changes);
        attach(key, 0, hasLease ? changed.lease() : 0, changes);
        end();
        batch.grow(historyBytes, 0);
        // Only the counts of keys see this event. They take version 1 for a new key, but the import may have skipped that version.
        Event counted = new Event(id.type(),
                new KeyValue(key, id.main(), id.main(), 1, ByteString.EMPTY, 0), ChangeId.NONE);
        batch.committed(changes, id.isPut() == before.isPresent() ? List.of() : List.of(counted),
                eventBytes,
                ReplacedBytes.UNKNOWN, id.main());
    }

    private void delete(Present present, Batch into) {
        KeyValue before = present.keyValue();
        long main = beginRevision + 1;
        Link link = present.link().next(new ChangeId(main, events.size(), EventType.DELETE),
                compactRevision);
        record(link, event(link, KeyValue.deleted(before.key(), main), present), into);
        attach(before.key(), before.lease(), 0, into);
        replacedBytes += Usage.changeBytes(present);
    }

    /*
     * The event has the previous key-value if that is at hand, and otherwise its position. If a key changes twice, both events have the
     * key-value from before this revision, as in history.
     */
    private Event event(Link link, KeyValue after, @Nullable Present before) {
        EventType type = link.id().type();
        Event earlier = link.previous().main() > beginRevision
                ? firstEvents().get(after.key())
                : null;
        if (earlier != null && earlier.previousChange().isEmpty()) {
            return new Event(type, after, earlier.previous().orElse(null));
        }
        if (earlier == null && (before == null || before.isWhole())) {
            return new Event(type, after, before == null ? null : before.keyValue());
        }
        return new Event(type, after, link.previous());
    }

    private Map<ByteString, Event> firstEvents() {
        Map<ByteString, Event> first = firstEvents;
        if (first == null) {
            first = new HashMap<>();
            for (Event event : events) {
                first.putIfAbsent(event.keyValue().key(), event);
            }
            firstEvents = first;
        }
        return first;
    }

    private void record(Link link, Event event, Batch into) {
        ChangeId change = link.id();
        ByteString key = event.keyValue().key();
        Version.Encoded rows = Version.encode(link, event.keyValue());
        into.put(Table.CURRENT, key, rows.current());
        into.put(Table.HISTORY, change.row(), rows.history());
        historyBytes += Usage.changeBytes(link, rows.history().size());
        if (link.isMilestone()) {
            into.put(Table.INDEX,
                    Rows.milestone(Rows.indexOf(key), change.main(), change.sub()),
                    Rows.milestoneValue(change.type()));
        }
        Event kept = eventBytes < EVENT_BYTES_MAX
                ? event
                : new Event(event.type(), event.keyValue(), link.previous());
        events.add(kept);
        if (firstEvents != null) {
            firstEvents.putIfAbsent(key, kept);
        }
        eventBytes += kept.bytes();
    }

    private void attach(ByteString key, long leaseBefore, long leaseAfter, Batch into) {
        if (leaseBefore == leaseAfter) {
            return;
        }
        if (leaseBefore != 0) {
            into.delete(Table.LEASE_KEYS, Rows.leaseKey(leaseBefore, key));
        }
        if (leaseAfter != 0) {
            into.put(Table.LEASE_KEYS, Rows.leaseKey(leaseAfter, key), ByteString.EMPTY);
        }
    }

    private void requireLease(long id) {
        if (reads().lease(id).isEmpty()) {
            throw new LeaseNotFoundException(id);
        }
    }

    private Reads reads() {
        checkLive();
        return new Reads(reader, revision(), compactRevision, KeyCounts.UNKNOWN);
    }

    private Reads countedReads(KeyRange range) {
        if (range.isSingle()) {
            return reads();
        }
        checkLive();
        return new Reads(reader, revision(), compactRevision, batch.counts().after(events));
    }

    private void end() {
        checkLive();
        ended = true;
    }

    private void checkLive() {
        if (ended) {
            throw new IllegalStateException("the transaction is already finished");
        }
    }
}
