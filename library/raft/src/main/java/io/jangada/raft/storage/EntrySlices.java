// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.storage;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.internal.FrozenList;
import java.util.List;

/** Cuts lists of entries to a limit in bytes. Pure functions. */
public final class EntrySlices {
    private EntrySlices() {}

    /**
     * A copy of the entries in [from, to) from {@code from} on, as long as the sum of their
     * {@link Entry#encodedBytes()} is at most {@code bytesMax}, but at least one entry if there is
     * one.
     */
    public static List<Entry> slice(List<Entry> entries, int from, int to, long bytesMax) {
        return FrozenList.copyOf(entries, from, cut(entries, from, to, bytesMax));
    }

    private static int cut(List<Entry> entries, int from, int to, long bytesMax) {
        if (bytesMax == Long.MAX_VALUE) {
            return to;
        }
        long bytes = 0;
        for (int i = from; i < to; i++) {
            bytes += entries.get(i).encodedBytes();
            if (bytes > bytesMax && i > from) {
                return i;
            }
        }
        return to;
    }
}
