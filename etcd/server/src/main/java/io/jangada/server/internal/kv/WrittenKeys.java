// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.ByteOrder;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The keys that the operations of a branch may put and delete. Sets are merged by adding the smaller one to the larger. So each key moves
 * only a few times, however deeply transactions are nested. For one thread.
 */
final class WrittenKeys {
    private NavigableSet<ByteString> puts = new TreeSet<>(ByteOrder.UNSIGNED);
    /** The deleted ranges, from their first key to their end, which is exclusive. They neither overlap nor touch. */
    private NavigableMap<ByteString, ByteString> deletes = new TreeMap<>(ByteOrder.UNSIGNED);

    /** Adds a deletion of all keys from {@code first} up to, but not including, {@code end}. */
    void delete(ByteString first, ByteString end) {
        if (ByteOrder.compare(first, end) >= 0) {
            return;
        }
        ByteString from = first;
        ByteString to = end;
        Map.Entry<ByteString, ByteString> near = deletes.floorEntry(to);
        while (near != null && ByteOrder.compare(near.getValue(), from) >= 0) {
            from = min(from, near.getKey());
            to = max(to, near.getValue());
            deletes.remove(near.getKey());
            near = deletes.floorEntry(to);
        }
        deletes.put(from, to);
    }

    private static ByteString min(ByteString a, ByteString b) {
        return ByteOrder.compare(a, b) <= 0 ? a : b;
    }

    private static ByteString max(ByteString a, ByteString b) {
        return ByteOrder.compare(a, b) >= 0 ? a : b;
    }

    /** Adds a put of {@code key}. Returns false if the key is already put or deleted. */
    boolean put(ByteString key) {
        return !isDeleted(key) && puts.add(key);
    }

    private boolean isDeleted(ByteString key) {
        Map.Entry<ByteString, ByteString> before = deletes.floorEntry(key);
        return before != null && ByteOrder.compare(key, before.getValue()) < 0;
    }

    /** Whether {@code later} puts a key that is put or deleted here. */
    boolean touches(WrittenKeys later) {
        if (later.puts.size() <= puts.size() + deletes.size()) {
            return later.puts.stream().anyMatch(key -> puts.contains(key) || isDeleted(key));
        }
        return puts.stream().anyMatch(later.puts::contains)
                || deletes.entrySet().stream().anyMatch(later::putsWithin);
    }

    private boolean putsWithin(Map.Entry<ByteString, ByteString> range) {
        ByteString next = puts.ceiling(range.getKey());
        return next != null && ByteOrder.compare(next, range.getValue()) < 0;
    }

    /** Adds all keys of {@code that}, which must not be used afterwards. */
    void add(WrittenKeys that) {
        if (that.puts.size() > puts.size()) {
            NavigableSet<ByteString> larger = that.puts;
            that.puts = puts;
            puts = larger;
        }
        puts.addAll(that.puts);
        if (that.deletes.size() > deletes.size()) {
            NavigableMap<ByteString, ByteString> larger = that.deletes;
            that.deletes = deletes;
            deletes = larger;
        }
        that.deletes.forEach(this::delete);
    }
}
