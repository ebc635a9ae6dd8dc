// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import java.util.List;

/**
 * The result of a range read. Immutable.
 *
 * @param keyValues in ascending order of keys, up to the limit
 * @param count the number of keys in the whole range
 * @param hasMore whether the limit has left out key-values
 */
public record RangeResult(List<KeyValue> keyValues, long count, boolean hasMore) {
    /** Copies the list. */
    public RangeResult {
        keyValues = List.copyOf(keyValues);
    }
}
