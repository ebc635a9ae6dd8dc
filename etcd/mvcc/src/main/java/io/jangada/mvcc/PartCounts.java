// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The number of keys in the parts of sections that were counted recently. It belongs to one {@link KeyCounts}, which a commit replaces if it
 * creates or deletes a key in a known section. So the counts stay valid while clients only overwrite keys. Thread-safe: the monitor guards
 * the map.
 */
final class PartCounts {
    static final int PARTS_MAX = 256;
    /** The limit for both bounds of a part together. */
    static final int KEY_BYTES_MAX = 1 << 10;

    private final Map<Part, Long> counts = new HashMap<>();

    private record Part(ByteString from, ByteString to) {}

    /** The number of keys in [from, to); empty if it is unknown. */
    synchronized OptionalLong find(ByteString from, ByteString to) {
        Long count = counts.get(new Part(from, to));
        return count == null ? OptionalLong.empty() : OptionalLong.of(count);
    }

    /** Remembers the number of keys in [from, to), unless the bounds are long. Forgets all other parts if there are too many. */
    synchronized void remember(ByteString from, ByteString to, long count) {
        if ((long) from.size() + to.size() > KEY_BYTES_MAX) {
            return;
        }
        if (counts.size() == PARTS_MAX) {
            counts.clear();
        }
        counts.put(new Part(CachedRange.copy(from), CachedRange.copy(to)), count);
    }
}
