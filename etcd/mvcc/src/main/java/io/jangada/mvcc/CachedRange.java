// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.RangeOptions.Content;
import io.jangada.mvcc.backend.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * All keys in [from, to), as a list has read them at {@code revision}. Immutable.
 *
 * @param to empty for no upper bound
 * @param content whether the key-values have their values
 * @param keyValues in ascending order of keys
 * @param heapBytes an estimate of the memory that this range retains
 */
record CachedRange(ByteString from, ByteString to, long revision, Content content,
        List<KeyValue> keyValues, long heapBytes) {

    private static final int RANGE_OBJECTS_BYTES = 320;
    private static final int KEY_OBJECTS_BYTES = 104;
    private static final int VALUE_OBJECTS_BYTES = 80;
    /** An update gives up beyond this many bytes of new key-values, because no limit of the request covers them. */
    static final int UPDATE_BYTES_MAX = 256 << 10;

    /** Copies the bounds, which may be slices of a large request. */
    static CachedRange of(ByteString from, ByteString to, long revision, Content content,
            List<KeyValue> keyValues) {
        return new CachedRange(copy(from), copy(to), revision, content, List.copyOf(keyValues),
                heapBytes(keyValues) + from.size() + to.size());
    }

    /** An estimate of the memory of a range with {@code keyValues}, without its bounds. */
    static long heapBytes(List<KeyValue> keyValues) {
        long bytes = RANGE_OBJECTS_BYTES;
        for (KeyValue next : keyValues) {
            int keyBytes = next.key().size();
            int valueBytes = next.value().size();
            bytes += KEY_OBJECTS_BYTES + keyBytes;
            if (valueBytes > 0) { // The value is a slice of a row that repeats the key.
                bytes += (long) VALUE_OBJECTS_BYTES + keyBytes + valueBytes;
            }
        }
        return bytes;
    }

    /** A lower estimate for key-values of this {@code size}, which need not be read. */
    static long heapBytes(RangeSize size) {
        return RANGE_OBJECTS_BYTES + size.count() * KEY_OBJECTS_BYTES + size.bytes();
    }

    /** A copy that keeps no larger array in memory. */
    static ByteString copy(ByteString bytes) {
        return ByteString.copyFrom(bytes.asReadOnlyByteBuffer());
    }

    /** Whether the key-values have all that a read of {@code wanted} returns. */
    boolean has(Content wanted) {
        return wanted != Content.KEYS_AND_VALUES || content == wanted;
    }

    /** Whether this range extends to {@code end} or further. An empty {@code end} is the end of all keys. */
    boolean reaches(ByteString end) {
        return to.isEmpty() || (!end.isEmpty() && ByteOrder.compare(end, to) <= 0);
    }

    /** The part [start, end), which must lie within this range. */
    CachedRange part(ByteString start, ByteString end) {
        return of(start, end, revision, content, within(start, end));
    }

    /**
     * This range at {@code atRevision}, which {@code state} can read; empty if that takes more than {@link #UPDATE_BYTES_MAX}.
     *
     * @param changed has all keys that differ between the two revisions
     */
    Optional<CachedRange> at(long atRevision, List<ByteString> changed, Reads state) {
        RangeOptions options = new RangeOptions(atRevision, 0, content);
        List<KeyValue> updated = new ArrayList<>(keyValues.size());
        long readBytes = 0;
        int next = 0;
        for (ByteString key : changed.stream().distinct().sorted(ByteOrder.UNSIGNED).toList()) {
            int position = countBefore(key);
            updated.addAll(keyValues.subList(next, position));
            boolean wasPresent = position < keyValues.size()
                    && keyValues.get(position).key().equals(key);
            next = wasPresent ? position + 1 : position;
            for (KeyValue read : state.page(KeyRange.single(key), options, 1).keyValues()) {
                updated.add(read);
                readBytes += read.encodedBytes();
            }
            if (readBytes > UPDATE_BYTES_MAX) {
                return Optional.empty();
            }
        }
        updated.addAll(keyValues.subList(next, keyValues.size()));
        return Optional.of(of(from, to, atRevision, content, updated));
    }

    /** The key-values in [start, end). */
    List<KeyValue> within(ByteString start, ByteString end) {
        return keyValues.subList(countBefore(start),
                end.isEmpty() ? keyValues.size() : countBefore(end));
    }

    private int countBefore(ByteString key) {
        int found = Collections.binarySearch(keyValues, KeyValue.deleted(key, 0),
                (a, b) -> ByteOrder.compare(a.key(), b.key()));
        return found >= 0 ? found : -found - 1;
    }
}
