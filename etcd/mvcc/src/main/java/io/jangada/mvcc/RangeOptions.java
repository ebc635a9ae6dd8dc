// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import java.util.function.Predicate;

/**
 * The options of a range read.
 *
 * @param revision the revision to read; 0 or less for the latest
 * @param limit the maximum number of key-values; 0 or less for all
 * @param content the part of each key-value to return
 * @param needsValue whether the caller needs the value of a key-value, which it judges without that value. The other key-values may
 *     lack their values, which still count towards the size of a page
 */
public record RangeOptions(long revision, long limit, Content content,
        Predicate<KeyValue> needsValue) {

    /** All complete key-values at the latest revision. */
    public static final RangeOptions LATEST = new RangeOptions(0, 0, Content.KEYS_AND_VALUES);

    /** The part of each key-value to return. */
    public enum Content {
        /** Complete key-values. */
        KEYS_AND_VALUES,
        /** Key-values without value and lease. */
        KEYS,
        /** Only the number of keys. */
        COUNT
    }

    /** Options that need each value, if {@code content} has values. */
    public RangeOptions(long revision, long limit, Content content) {
        this(revision, limit, content, _ -> true);
    }

    /** These options at {@code atRevision}. */
    public RangeOptions at(long atRevision) {
        return new RangeOptions(atRevision, limit, content, needsValue);
    }

    /** These options with at most {@code keys} key-values. */
    public RangeOptions limitedTo(long keys) {
        return new RangeOptions(revision, keys, content, needsValue);
    }

    /** These options with the content {@code wanted}. */
    public RangeOptions returning(Content wanted) {
        return new RangeOptions(revision, limit, wanted, needsValue);
    }

    /** These options for a caller that needs every value. */
    RangeOptions withAllValues() {
        return new RangeOptions(revision, limit, content);
    }
}
