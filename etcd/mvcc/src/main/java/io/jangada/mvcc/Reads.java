// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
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
                ? count(new KeyRange(found.getLast().key().concat(ZERO), range.rangeEnd()), at)
                : 0;
        return new RangeResult(found, found.size() + behind, page.hasMore());
    }

    private long count(KeyRange range, long at) {
        if (range.isEmpty()) {
            return 0;
        }
        if (range.isSingle()) {
            return (at == revision
                    ? present(range.key(), false).isPresent()
                    : at(range.key(), at).isPresent()) ? 1 : 0;
        }
        return at == revision
                ? counts.count(reader, range.key(), range.end())
                : OlderCount.of(this, range, at);
    }

    /** See {@link ReadView#page}. */
    RangePage page(KeyRange range, RangeOptions options, long bytesMax) {
        Collector found = new Collector(options, bytesMax);
        collect(range, found);
        return found.page();
    }

    /** See {@link ReadView#measure}. */
    RangeSize measure(KeyRange range, RangeOptions options, long bytesMax) {
        Ruler ruler = new Ruler(options.limit(), bytesMax);
        boolean isLatest = resolved(options.revision()) == revision;
        if (isLatest && options.content() == Content.KEYS_AND_VALUES && !range.isEmpty()
                && !range.isSingle()) {
            return measureCurrent(range, ruler);
        }
        RangePage page = page(range, options, bytesMax);
        page.keyValues().forEach(kv -> ruler.add(kv.key(), kv.encodedBytes()));
        return ruler.size(page.hasMore());
    }

    private RangeSize measureCurrent(KeyRange range, Ruler ruler) {
        try (PresentRows rows = new PresentRows(this, range, PresentRows.Part.HEAD)) {
            for (; rows.isValid(); rows.next()) {
                if (!ruler.wantsMore()) {
                    return ruler.size(true);
                }
                Link link = Version.link(rows.row());
                ruler.add(rows.key(), Version.keyValueBytes(link, rows.row(), rows.rowBytes()));
            }
            return ruler.size(false);
        }
    }

    private void collect(KeyRange range, Collector found) {
        long at = resolved(found.options.revision());
        if (range.isEmpty()) {
            return;
        }
        if (range.isSingle()) {
            (at == revision
                    ? present(range.key(), found.wantsValues()).map(Present::keyValue)
                    : at(range.key(), at)).ifPresent(found::add);
        } else if (at == revision) {
            scanCurrent(range, found);
        } else {
            scanBack(range, at, found);
        }
    }

    /** The key-value of {@code key} at the latest revision. */
    Optional<KeyValue> latest(ByteString key) {
        return current(key).filter(Version::isPut).map(Version::keyValue);
    }

    /**
     * The latest change of {@code key}. It may be a tombstone that still has a row. Empty if there
     * is no row.
     */
    Optional<Version> current(ByteString key) {
        return reader.get(Table.CURRENT, key).map(this::version);
    }

    /**
     * Like {@link #current}, but does not fetch a large key-value: see {@link Version#isInHistory}.
     */
    Optional<Version> currentRow(ByteString key) {
        return reader.get(Table.CURRENT, key).map(Version::decode);
    }

    /** Decodes a row of CURRENT, and fetches a large key-value from HISTORY. */
    Version version(ByteString row) {
        Version found = Version.decode(row);
        return found.isInHistory() ? Lookback.version(reader, found.link().id()) : found;
    }

    /** An existing key with its latest change. */
    record Present(Link link, KeyValue keyValue) {}

    /**
     * The latest key-value of {@code key}, if the key exists. A long value is only read if
     * {@code wanted}.
     */
    Optional<Present> present(ByteString key, boolean wanted) {
        return reader.get(Table.CURRENT, key).filter(Version::isPut).map(Version::decode)
                .map(row -> new Present(row.link(),
                        row.isInHistory() ? longOne(key, row, wanted) : row.keyValue()));
    }

    private Present present(PresentRows rows, boolean wanted) {
        Version row = Version.decode(rows.row());
        return new Present(row.link(),
                row.isInHistory() ? longOne(rows.key(), row, wanted) : row.keyValue());
    }

    private KeyValue longOne(ByteString key, Version row, boolean wanted) {
        return (wanted ? Optional.<KeyValue>empty() : row.withoutValue(key))
                .orElseGet(() -> Lookback.version(reader, row.link().id()).keyValue());
    }

    /**
     * The first existing keys in [from, to), in ascending order, until their encodings reach
     * {@code bytesMax}. Large values may be left out unless {@code wanted}.
     */
    List<Present> present(ByteString from, ByteString to, boolean wanted, long bytesMax) {
        List<Present> found = new ArrayList<>();
        long bytes = 0;
        try (PresentRows rows = new PresentRows(this, from, to, PresentRows.Part.WHOLE)) {
            for (; rows.isValid() && bytes < bytesMax; rows.next()) {
                Present here = present(rows, wanted);
                found.add(here);
                bytes += here.keyValue().encodedBytes();
            }
        }
        return found;
    }

    /** The key-value of {@code key} at {@code atRevision}, which must be readable. */
    Optional<KeyValue> at(ByteString key, long atRevision) {
        if (atRevision == revision) {
            return latest(key);
        }
        Optional<Version> current = currentRow(key);
        if (current.isEmpty()) {
            return Optional.empty();
        }
        Version latest = current.get();
        try (Lookback lookback = new Lookback(reader, KeyRange.single(key))) {
            ChangeId change = lookback.find(key, latest.link(), atRevision);
            return change.isPut()
                    ? Optional.of(keyValue(change, latest, lookback))
                    : Optional.empty();
        }
    }

    private static KeyValue keyValue(ChangeId change, Version latest, Lookback lookback) {
        boolean isAtHand = change.equals(latest.link().id()) && !latest.isInHistory();
        return (isAtHand ? latest : lookback.version(change)).keyValue();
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

    /** Whether any key existed at {@code atRevision}, which must be readable. */
    boolean hasKeys(long atRevision) {
        try (Cursor rows = reader.cursor(Table.CURRENT, ByteString.EMPTY, ByteString.EMPTY);
                Lookback lookback = new Lookback(reader, KeyRange.ALL)) {
            for (; rows.isValid(); rows.next()) {
                if (lookback.find(rows.key(), link(rows), atRevision).isPut()) {
                    return true;
                }
            }
        }
        return false;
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

    long leaseCount(long countMax) {
        long count = 0;
        try (Cursor rows = reader.cursor(Table.LEASE, ByteString.EMPTY, ByteString.EMPTY)) {
            for (; count < countMax && rows.isValid(); rows.next()) {
                count++;
            }
        }
        return count;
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

    private void scanCurrent(KeyRange range, Collector found) {
        try (PresentRows rows = new PresentRows(this, range, PresentRows.Part.WHOLE)) {
            for (; rows.isValid() && found.wantsMore(); rows.next()) {
                found.add(present(rows, found.wantsValues()).keyValue());
            }
            found.leave(rows.isValid());
        }
    }

    private void scanBack(KeyRange range, long at, Collector found) {
        try (Cursor rows = reader.cursor(Table.CURRENT, range.key(), range.end());
                Lookback lookback = new Lookback(reader, range)) {
            for (; rows.isValid() && !found.hasMore; rows.next()) {
                if (!found.wantsMore()) {
                    found.leave(lookback.find(rows.key(), link(rows), at).isPut());
                    continue;
                }
                Version latest = Version.decode(rows.value());
                ChangeId change = lookback.find(rows.key(), latest.link(), at);
                if (change.isPut()) {
                    found.add(keyValue(change, latest, lookback));
                }
            }
        }
    }

    /** The link of the row at {@code rows}. It reads only the head, because values may be long. */
    static Link link(Cursor rows) {
        return Version.link(rows.valueHead(Version.HEAD_BYTES_MAX));
    }

    /** Measures the size of key-values. */
    private static final class Ruler {
        private final long limit;
        private final long bytesMax;
        private long count;
        /**
         * The size without the length prefixes, which the byte limit of a page does not count
         * either.
         */
        private long encodedBytes;
        private long bytes;
        private ByteString last = ByteString.EMPTY;

        Ruler(long limit, long bytesMax) {
            this.limit = limit;
            this.bytesMax = bytesMax;
        }

        boolean wantsMore() {
            return encodedBytes < bytesMax && (limit <= 0 || count < limit);
        }

        void add(ByteString key, int encoded) {
            count++;
            encodedBytes += encoded;
            bytes += CodedOutputStream.computeUInt32SizeNoTag(encoded) + encoded;
            last = key;
        }

        RangeSize size(boolean hasMore) {
            return new RangeSize(count, bytes, last, hasMore);
        }
    }

    /** Collects the key-values that the options demand. */
    private static final class Collector {
        private final RangeOptions options;
        private final long bytesMax;
        private final List<KeyValue> keyValues = new ArrayList<>();
        private long bytes;
        private boolean hasMore;

        Collector(RangeOptions options, long bytesMax) {
            this.options = options;
            this.bytesMax = bytesMax;
        }

        boolean wantsMore() {
            return options.content() != Content.COUNT && bytes < bytesMax
                    && (options.limit() <= 0 || keyValues.size() < options.limit());
        }

        boolean wantsValues() {
            return options.content() == Content.KEYS_AND_VALUES;
        }

        /** Records whether the range has more keys than were collected. */
        void leave(boolean isThere) {
            hasMore = isThere;
        }

        void add(KeyValue keyValue) {
            if (!wantsMore()) {
                hasMore = true;
                return;
            }
            KeyValue kept = options.content() == Content.KEYS ? keyValue.keyOnly() : keyValue;
            bytes += kept.encodedBytes();
            keyValues.add(kept);
        }

        RangePage page() {
            return new RangePage(keyValues, hasMore);
        }
    }
}
