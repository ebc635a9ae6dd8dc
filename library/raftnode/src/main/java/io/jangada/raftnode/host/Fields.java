// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.model.EntryId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Writes and reads the parts of a host's records and notes. A count stands before each collection, and a map is in the order of its keys.
 * A read throws BufferUnderflowException if the bytes end early, or a count is above its limit.
 */
public final class Fields {
    private Fields() {}

    public static void put(ByteBuffer target, EntryId id) {
        target.putLong(id.term()).putLong(id.index());
    }

    public static EntryId id(ByteBuffer source) {
        return new EntryId(source.getLong(), source.getLong());
    }

    public static void put(ByteBuffer target, boolean flag) {
        target.put((byte) (flag ? 1 : 0));
    }

    public static boolean flag(ByteBuffer source) {
        return source.get() != 0;
    }

    /** {@code put} writes one value. */
    public static <V> void put(ByteBuffer target, Collection<V> values, Consumer<V> put) {
        target.putInt(values.size());
        values.forEach(put);
    }

    public static <V> List<V> list(ByteBuffer source, int countMax, Supplier<V> value) {
        List<V> values = new ArrayList<>();
        for (int i = count(source, countMax); i > 0; i--) {
            values.add(value.get());
        }
        return values;
    }

    /** {@code put} writes one value, behind its key. */
    public static <V> void put(ByteBuffer target, Map<Long, V> values, Consumer<V> put) {
        target.putInt(values.size());
        new TreeMap<>(values).forEach((key, value) -> {
            target.putLong(key);
            put.accept(value);
        });
    }

    public static <V> Map<Long, V> map(ByteBuffer source, int countMax, Supplier<V> value) {
        Map<Long, V> values = new TreeMap<>();
        for (int i = count(source, countMax); i > 0; i--) {
            values.put(source.getLong(), value.get());
        }
        return values;
    }

    /** The first {@code countMax} of {@code values}, in their order: as many as a record or a note holds. */
    public static <V> Map<Long, V> first(Map<Long, V> values, int countMax) {
        Map<Long, V> first = new TreeMap<>();
        values.entrySet().stream().limit(countMax)
                .forEach(one -> first.put(one.getKey(), one.getValue()));
        return first;
    }

    private static int count(ByteBuffer source, int max) {
        int count = source.getInt();
        if (count < 0 || count > max) {
            throw new BufferUnderflowException();
        }
        return count;
    }
}
