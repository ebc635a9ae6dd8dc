// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.wire.internal;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Writes fields one after the other, without names or padding. Numbers are big-endian. A collection begins with its count in four bytes.
 * Sets and maps are sorted, so equal values have equal bytes. {@link FieldReader} reads each field with the method of the same name.
 * Belongs to one thread.
 */
public final class FieldWriter {
    private ByteBuffer target = ByteBuffer.allocate(64);

    /** A writer without fields. */
    public FieldWriter() {}

    /** Writes the lowest byte of {@code value}. */
    public FieldWriter int8(int value) {
        reserve(1).put((byte) value);
        return this;
    }

    public FieldWriter int32(int value) {
        reserve(Integer.BYTES).putInt(value);
        return this;
    }

    public FieldWriter int64(long value) {
        reserve(Long.BYTES).putLong(value);
        return this;
    }

    public FieldWriter flag(boolean value) {
        return int8(value ? 1 : 0);
    }

    public FieldWriter entryId(EntryId id) {
        return int64(id.term()).int64(id.index());
    }

    /** Writes {@code value} without its size: the reader must know the size, or take the {@linkplain FieldReader#rest rest}. */
    public FieldWriter bytes(Bytes value) {
        value.copyTo(reserve(value.size()));
        return this;
    }

    /** Writes the size of {@code value} in four bytes, and then the value. */
    public FieldWriter sizedBytes(Bytes value) {
        return int32(value.size()).bytes(value);
    }

    /** Writes {@code values} in their own order; {@code element} writes one of them. */
    public <V> FieldWriter list(Collection<V> values, Consumer<V> element) {
        int32(values.size());
        values.forEach(element);
        return this;
    }

    /** Writes {@code values} in ascending order; {@code element} writes one of them. */
    public <V extends Comparable<V>> FieldWriter set(Set<V> values, Consumer<V> element) {
        return list(new TreeSet<>(values), element);
    }

    /** Writes the keys in ascending order; after each key, {@code value} writes its value. */
    public <V> FieldWriter map(Map<Long, V> values, Consumer<V> value) {
        return list(new TreeMap<>(values).entrySet(), entry -> {
            int64(entry.getKey());
            value.accept(entry.getValue());
        });
    }

    /** The number of bytes written so far. */
    public int size() {
        return target.position();
    }

    /** A copy of the bytes written so far. */
    public Bytes toBytes() {
        return Bytes.copyOf(target.slice(0, size()));
    }

    private ByteBuffer reserve(int bytes) {
        if (target.remaining() < bytes) {
            int capacity = Math.max(2 * target.capacity(), size() + bytes);
            target = ByteBuffer.allocate(capacity).put(target.flip());
        }
        return target;
    }
}
