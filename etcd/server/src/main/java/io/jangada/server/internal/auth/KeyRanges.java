// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import com.google.protobuf.ByteString;
import io.jangada.api.auth.Permission;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A set of permitted keys. It consists of sorted, disjoint intervals; adjacent ones are merged. So a range is in the set if and only if one
 * interval contains it. Immutable.
 */
final class KeyRanges {
    private static final Comparator<ByteString> ORDER = ByteString
            .unsignedLexicographicalComparator();
    private static final ByteString ZERO = ByteString.copyFrom(new byte[]{0});

    private final List<Interval> merged;

    /** The keys from {@code begin} up to, but not including, {@code end}. An empty end stands for no upper limit. */
    private record Interval(ByteString begin, ByteString end) {
        /* A range whose end is not after its key is empty. Here it counts as its first key, so that no request passes without a
         * permission. */
        static Interval of(ByteString key, ByteString rangeEnd) {
            if (rangeEnd.equals(ZERO)) {
                return new Interval(key, ByteString.EMPTY);
            }
            return ORDER.compare(key, rangeEnd) < 0
                    ? new Interval(key, rangeEnd)
                    : new Interval(key, key.concat(ZERO));
        }

        boolean reaches(ByteString other) {
            return end.isEmpty() || (!other.isEmpty() && ORDER.compare(end, other) >= 0);
        }
    }

    private KeyRanges(List<Interval> merged) {
        this.merged = List.copyOf(merged);
    }

    /** The keys in {@code permissions}, for reading and writing alike. */
    static KeyRanges of(List<Permission> permissions) {
        List<Interval> sorted = permissions.stream()
                .map(one -> Interval.of(one.getKey(), one.getRangeEnd()))
                .sorted(Comparator.comparing(Interval::begin, ORDER)).toList();
        List<Interval> merged = new ArrayList<>();
        for (Interval next : sorted) {
            Interval last = merged.isEmpty() ? null : merged.getLast();
            if (last == null || !last.reaches(next.begin)) {
                merged.add(next);
            } else if (!last.reaches(next.end)) {
                merged.set(merged.size() - 1, new Interval(last.begin, next.end));
            }
        }
        return new KeyRanges(merged);
    }

    /** Whether the set contains all keys that a request with {@code key} and {@code rangeEnd} names. */
    boolean covers(ByteString key, ByteString rangeEnd) {
        Interval asked = Interval.of(key, rangeEnd);
        int begun = countBegunAt(asked.begin);
        return begun > 0 && merged.get(begun - 1).reaches(asked.end);
    }

    /** The first key after {@code key} that is not in the set; empty if there is none, or if {@code key} is not in the set itself. */
    Optional<ByteString> firstGapAfter(ByteString key) {
        int begun = countBegunAt(key);
        return begun == 0
                ? Optional.empty()
                : Optional.of(merged.get(begun - 1).end).filter(end -> ORDER.compare(key, end) < 0);
    }

    private int countBegunAt(ByteString key) {
        int low = 0;
        int high = merged.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (ORDER.compare(merged.get(middle).begin, key) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
