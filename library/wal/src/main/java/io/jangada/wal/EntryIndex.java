// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.EntryId;
import java.util.ArrayList;
import java.util.List;

/** Knows where the consecutive entries of one group are in the log's files. For one thread at a time. */
final class EntryIndex {
    /** The first run may also have entries before {@link #first}. */
    private final List<EntryRun> runs = new ArrayList<>();
    private long first;

    boolean isEmpty() {
        return runs.isEmpty();
    }

    /** The first index. There must be an entry. */
    long first() {
        return first;
    }

    /** The last index. There must be an entry. */
    long last() {
        return runs.getLast().last();
    }

    boolean has(long index) {
        return !isEmpty() && first <= index && index <= last();
    }

    boolean has(EntryId id) {
        return has(id.index()) && runs.get(position(id.index())).first().term() == id.term();
    }

    /**
     * Adds {@code count} adjacent entries of one term. They replace the entries from {@code id} on. If the entry before {@code id} is
     * missing, they replace all entries.
     */
    void add(EntryId id, int count, Segment segment, long offset, long recordBytes) {
        if (!has(id.index() - 1)) {
            runs.clear();
            first = id.index();
        } else if (id.index() <= last()) {
            cutAfter(id.index() - 1);
        }
        if (isEmpty() || !runs.getLast().takes(id.term(), segment)) {
            runs.add(new EntryRun(segment, id));
        }
        runs.getLast().add(count, offset, recordBytes);
    }

    private void cutAfter(long index) {
        runs.subList(position(index) + 1, runs.size()).clear();
        runs.getLast().cutAfter(index);
    }

    /** Removes the entries up to {@code index}, which is at least the first one. */
    void dropTo(long index) {
        runs.subList(0, has(index + 1) ? position(index + 1) : runs.size()).clear();
        first = index + 1;
    }

    void clear() {
        runs.clear();
    }

    /** The size of the entries' records, or a little more. */
    long bytes() {
        long bytes = 0;
        for (EntryRun run : runs) {
            bytes += run.bytesFrom(first);
        }
        return bytes;
    }

    /**
     * The parts to read for the entries from the index {@code from} on, until they add up to {@code bytesMin}. Empty if there is no such
     * entry.
     */
    List<EntryRun.Part> parts(long from, long bytesMin) {
        List<EntryRun.Part> parts = new ArrayList<>();
        long bytes = 0;
        for (int i = has(from) ? position(from) : runs.size(); i < runs.size(); i++) {
            EntryRun run = runs.get(i);
            for (int at = run.position(from); at < run.count(); at++) {
                EntryRun.Part part = run.part(at);
                parts.add(part);
                bytes += part.first().index() < from ? 0 : part.bytes();
                if (bytes >= bytesMin) {
                    return parts;
                }
            }
        }
        return parts;
    }

    private int position(long index) {
        int low = 0;
        int high = runs.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (runs.get(middle).first().index() <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
