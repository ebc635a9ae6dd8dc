// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.RangeOptions.Content;
import io.jangada.mvcc.backend.BackendReader;
import io.jangada.mvcc.backend.ByteOrder;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * The read operations on one consistent state. Views and transactions share them.
 *
 * @param reader the rows
 * @param revision the latest revision
 * @param compactRevision the revision up to which history is compacted; -1 if it never was
 * @param counts the key counts, as far as they are known
 */
record Reads(BackendReader reader, long revision, long compactRevision, KeyCounts counts) {

    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /** See {@link ReadView#range}. */
    RangeResult range(KeyRange range, RangeOptions options) {
        long at = resolved(options.revision());
        if (options.content() == Content.COUNT) {
            return new RangeResult(List.of(), count(range, at), false);
        }
        RangePage page = page(range, options, Long.MAX_VALUE);
        List<KeyValue> found = page.keyValues();
        long behind = page.hasMore()
                ? count(new KeyRange(found.getLast().key().concat(ZERO),
                        range.rangeEnd()), at)
                : 0;
        return new RangeResult(found, found.size() + behind, page.hasMore());
    }

    private long count(KeyRange range, long at) {
        if (range.isEmpty()) {
            return 0;
        }
        if (range.isSingle()) {
            return presentAt(range.key(), at).isPresent() ? 1 : 0;
        }
        return at == revision
                ? counts.count(reader, range.key(), range.end())
                : OlderCount.of(this, range, at);
    }

    /** See {@link ReadView#page}. */
    RangePage page(KeyRange range, RangeOptions options, long bytesMax) {
        return collect(range, options, bytesMax).page(reader);
    }

    /** See {@link ReadView#measure}. */
    RangeSize measure(KeyRange range, RangeOptions options, long bytesMax) {
        return collect(range, options, bytesMax).size();
    }

    /** The keys of a {@link #page}, before their long values are read. */
    PageBuilder collect(KeyRange range, RangeOptions options, long bytesMax) {
        long at = resolved(options.revision());
        PageBuilder found = new PageBuilder(options, bytesMax);
        if (range.isEmpty()) {
            return found;
        }
        if (range.isSingle()) {
            presentAt(range.key(), at).ifPresent(found::add);
        } else {
            scan(range, at, found);
        }
        return found;
    }

    /** The key-value of {@code key} at the latest revision. */
    Optional<KeyValue> latest(ByteString key) {
        return at(key, revision);
    }

    /**
     * The row of {@code key} in CURRENT. It may be a tombstone, or {@linkplain Version#isInHistory lack its value}.
     */
    Optional<Version> currentRow(ByteString key) {
        return reader.get(Table.CURRENT, key).map(Version::decode);
    }

    /**
     * The latest key-value of {@code key}, if the key exists. A long value is only read if
     * {@code wanted}.
     */
    Optional<Present> present(ByteString key, boolean wanted) {
        return presentAt(key, revision).map(found -> wanted ? found.whole(reader) : found);
    }

    private Present present(PresentRows rows) {
        return Present.of(rows.key(), Version.decode(rows.row()), reader);
    }

    /** The key-value of {@code key} at {@code atRevision}, which must be readable. */
    Optional<KeyValue> at(ByteString key, long atRevision) {
        return presentAt(key, atRevision).map(found -> found.whole(reader).keyValue());
    }

    private Optional<Present> presentAt(ByteString key, long atRevision) {
        try (Lookback lookback = new Lookback(reader, KeyRange.single(key))) {
            return currentRow(key).flatMap(latest -> lookback.present(key, latest,
                    atRevision == revision
                            ? latest.link().id()
                            : lookback.find(key, latest.link(), atRevision)));
        }
    }

    /**
     * The key-value before the revision of {@code event}. The revision before the event must be
     * readable.
     */
    Optional<KeyValue> before(Event event) {
        ByteString key = event.keyValue().key();
        long before = event.revision() - 1;
        ChangeId named = event.previousChange().orElse(null);
        if (named == null || named.main() > before) {
            return at(key, before);
        }
        if (!named.isPut()) {
            return Optional.empty();
        }
        try (Lookback lookback = new Lookback(reader, KeyRange.single(key))) {
            return Optional.of(lookback.version(named).keyValue());
        }
    }

    /** Whether {@code range} had any key at {@code atRevision}, which may be compacted if its rows still exist. */
    boolean hasKeys(KeyRange range, long atRevision) {
        PageBuilder found = new PageBuilder(RangeOptions.LATEST.returning(Content.COUNT), 0);
        scan(range, atRevision, found);
        return found.hasMore();
    }

    /**
     * Converts a requested revision to the actual one.
     *
     * @throws CompactedException if it is compacted
     * @throws FutureRevisionException if it does not exist yet
     */
    long resolved(long asked) {
        if (asked <= 0) {
            return revision;
        }
        if (asked > revision) {
            throw new FutureRevisionException(asked, revision);
        }
        if (asked < compactRevision) {
            throw new CompactedException(asked, compactRevision);
        }
        return asked;
    }

    Optional<Lease> lease(long id) {
        return reader.get(Table.LEASE, Rows.number(id)).map(Lease::decode);
    }

    long leaseGrantIndex(long id) {
        return reader.get(Table.LEASE, Rows.number(id)).map(Lease::grantIndex).orElse(0L);
    }

    List<Lease> leases() {
        List<Lease> leases = new ArrayList<>();
        try (Cursor rows = reader.cursor(Table.LEASE, ByteString.EMPTY, ByteString.EMPTY)) {
            for (; rows.isValid(); rows.next()) {
                leases.add(Lease.decode(rows.value()));
            }
        }
        return leases;
    }

    long[] leaseIds(long countMax) {
        LongStream.Builder ids = LongStream.builder();
        try (Cursor rows = reader.cursor(Table.LEASE, ByteString.EMPTY, ByteString.EMPTY)) {
            for (long count = 0; count < countMax && rows.isValid(); count++, rows.next()) {
                ids.add(Rows.number(rows.key()));
            }
        }
        return ids.build().toArray();
    }

    Map<Long, Long> leaseCheckpoints() {
        Map<Long, Long> checkpoints = new LinkedHashMap<>();
        try (Cursor rows = reader.cursor(Table.LEASE, ByteString.EMPTY, ByteString.EMPTY)) {
            for (; rows.isValid(); rows.next()) {
                ByteString stored = rows.value();
                long seconds = Lease.remainingSeconds(stored);
                if (seconds != 0) {
                    checkpoints.put(Lease.decode(stored).id(), seconds);
                }
            }
        }
        return checkpoints;
    }

    List<ByteString> leaseKeys(long id) {
        List<ByteString> keys = new ArrayList<>();
        leaseKeysByPage(id).forEach(keys::add);
        return keys;
    }

    Iterable<ByteString> leaseKeysByPage(long id) {
        return () -> new LeaseKeys(reader, id);
    }

    Optional<ByteString> firstLeaseKey(long id, ByteString from) {
        ByteString lease = Rows.number(id);
        try (Cursor rows = reader.cursor(Table.LEASE_KEYS, Rows.leaseKey(id, from),
                ByteOrder.prefixEnd(lease))) {
            return rows.isValid() ? Optional.of(Rows.keyOfLeaseKey(rows.key())) : Optional.empty();
        }
    }

    Optional<ByteString> meta(ByteString name) {
        return reader.get(Table.META, Rows.ownerMeta(name));
    }

    NavigableMap<ByteString, ByteString> metaByPrefix(ByteString prefix) {
        ByteString from = Rows.ownerMeta(prefix);
        NavigableMap<ByteString, ByteString> found = new TreeMap<>(ByteOrder.UNSIGNED);
        try (Cursor rows = reader.cursor(Table.META, from, ByteOrder.prefixEnd(from))) {
            for (; rows.isValid(); rows.next()) {
                found.put(Rows.ownerName(rows.key()), rows.value());
            }
        }
        return found;
    }

    private void scan(KeyRange range, long at, PageBuilder found) {
        if (at == revision) {
            scanCurrent(range, found);
        } else {
            OlderScan.fill(found, reader, range, at);
        }
    }

    private void scanCurrent(KeyRange range, PageBuilder found) {
        try (PresentRows rows = new PresentRows(this, range)) {
            for (; rows.isValid() && found.wantsMore(); rows.next()) {
                found.add(present(rows));
            }
            if (rows.isValid()) {
                found.leaveOut();
            }
        }
    }

    /** The link of the row at {@code rows}. It reads only the head, because values may be long. */
    static Link link(Cursor rows) {
        return Version.link(rows.valueHead(Version.HEAD_BYTES_MAX));
    }
}
