// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.wire.internal;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Reads the fields that a {@link FieldWriter} wrote. Each method throws {@link MalformedFieldException} if the bytes end early, or a count
 * is above its limit. It allocates memory only for bytes that are there, whatever a count claims. Belongs to one thread.
 */
public final class FieldReader {
    private final ByteBuffer source;

    public FieldReader(Bytes bytes) {
        source = bytes.asByteBuffer();
    }

    /** Reads one byte, as a number from 0 to 255. */
    public int int8() {
        return Byte.toUnsignedInt(require(1).get());
    }

    public int int32() {
        return require(Integer.BYTES).getInt();
    }

    public long int64() {
        return require(Long.BYTES).getLong();
    }

    public boolean flag() {
        return int8() != 0;
    }

    public EntryId entryId() {
        return new EntryId(int64(), int64());
    }

    public Bytes bytes(int size) {
        int start = require(size).position();
        source.position(start + size);
        return Bytes.copyOf(source.slice(start, size));
    }

    public Bytes sizedBytes() {
        return bytes(int32());
    }

    /** Reads all remaining bytes. No later version can add a field after them. */
    public Bytes rest() {
        return bytes(source.remaining());
    }

    /** Reads a list that the caller may change; {@code element} reads one value. */
    public <V> List<V> list(int countMax, Supplier<V> element) {
        List<V> values = new ArrayList<>();
        for (int i = count(countMax); i > 0; i--) {
            values.add(element.get());
        }
        return values;
    }

    /** Reads a sorted set; {@code element} reads one value. */
    public <V extends Comparable<V>> Set<V> set(int countMax, Supplier<V> element) {
        return new TreeSet<>(list(countMax, element));
    }

    /** Reads a sorted map that the caller may change; {@code value} reads the value after each key. */
    public <V> Map<Long, V> map(int countMax, Supplier<V> value) {
        Map<Long, V> values = new TreeMap<>();
        for (int i = count(countMax); i > 0; i--) {
            values.put(int64(), value.get());
        }
        return values;
    }

    /** Whether another field follows. The message of an older member ends before the fields that later versions added. */
    public boolean hasMore() {
        return source.hasRemaining();
    }

    private int count(int max) {
        int count = int32();
        if (count < 0 || count > max) {
            throw new MalformedFieldException(
                    "malformed data: the number of elements in a list is " + count
                            + ", must be between 0 and " + max);
        }
        return count;
    }

    private ByteBuffer require(int bytes) {
        if (bytes < 0 || bytes > source.remaining()) {
            throw new MalformedFieldException(
                    "malformed data: a field needs " + bytes + " bytes, but only "
                            + source.remaining()
                            + " bytes of input remain");
        }
        return source;
    }
}
