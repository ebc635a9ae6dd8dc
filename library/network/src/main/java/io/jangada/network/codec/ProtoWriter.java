// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.codec;

import io.jangada.raft.model.Bytes;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes protobuf's wire format. Without a target, it only counts the bytes, so that the same code
 * computes the size and writes the message. For one thread.
 */
final class ProtoWriter {
    private final @Nullable ByteBuffer target;
    private long bytes;

    /** Writes to {@code target}; only counts if that is null. */
    ProtoWriter(@Nullable ByteBuffer target) {
        this.target = target;
    }

    /** The number of bytes so far. */
    long bytes() {
        return bytes;
    }

    boolean onlyCounts() {
        return target == null;
    }

    /** Counts an embedded message of {@code size} bytes, with its header. Only for a writer without a target. */
    void count(int field, long size) {
        begin(field, size);
        bytes += size;
    }

    /** Writes a number. Zero is left out, because readers use it for a missing field. */
    void number(int field, long value) {
        if (value != 0) {
            required(field, value);
        }
    }

    /** Writes a number, even if it is zero. */
    void required(int field, long value) {
        varint((long) field << 3 | Wire.VARINT);
        varint(value);
    }

    /** Writes a boolean; false is left out. */
    void flag(int field, boolean value) {
        number(field, value ? 1 : 0);
    }

    /** Writes bytes; an empty value is left out. */
    void bytes(int field, Bytes value) {
        if (value.isEmpty()) {
            return;
        }
        begin(field, value.size());
        bytes += value.size();
        if (target != null) {
            value.copyTo(target);
        }
    }

    /** Writes the header of an embedded message. Its {@code size} bytes must follow. */
    void begin(int field, long size) {
        varint((long) field << 3 | Wire.LENGTH_DELIMITED);
        varint(size);
    }

    private void varint(long value) {
        if (target == null) {
            bytes += (70 - Long.numberOfLeadingZeros(value | 1)) / 7;
            return;
        }
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            target.put((byte) (rest | 0x80));
            rest >>>= 7;
            bytes++;
        }
        target.put((byte) rest);
        bytes++;
    }
}
