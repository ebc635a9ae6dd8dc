// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.RangeOptions.Content;
import io.jangada.mvcc.backend.ByteOrder;
import java.util.Collections;
import java.util.List;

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

    private static ByteString copy(ByteString bytes) {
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
