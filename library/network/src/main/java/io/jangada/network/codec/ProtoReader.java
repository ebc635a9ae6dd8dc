// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.codec;

import io.jangada.raft.model.Bytes;
import java.nio.ByteBuffer;

/**
 * Reads protobuf's wire format from untrusted bytes. Every method takes the name of the field for
 * errors, and throws only {@link MalformedMessageException}. For one thread.
 */
final class ProtoReader {
    private final ByteBuffer source;
    private int wireType;

    /** Reads all of {@code source}. */
    ProtoReader(ByteBuffer source) {
        this.source = source;
    }

    /**
     * Reads the number of the next field; 0 at the end. The caller must then read the field's value
     * or {@link #skip} it.
     */
    int nextField(String message) throws MalformedMessageException {
        if (!source.hasRemaining()) {
            return 0;
        }
        long tag = varint(message);
        long field = tag >>> 3;
        wireType = (int) tag & 7;
        if (field == 0 || field > Wire.FIELD_MAX) {
            throw new MalformedMessageException(message, "invalid protobuf field number " + field);
        }
        return (int) field;
    }

    /** Reads an ID, which may be any 64 bits. */
    long id(String field) throws MalformedMessageException {
        expect(field, Wire.VARINT);
        return varint(field);
    }

    /** Reads a number from 0 to 2^63 - 1, such as a term, an index or a type. */
    long number(String field) throws MalformedMessageException {
        long value = id(field);
        if (value < 0) {
            throw new MalformedMessageException(field,
                    Long.toUnsignedString(value) + " exceeds 2^63 - 1");
        }
        return value;
    }

    /** Reads a boolean. */
    boolean flag(String field) throws MalformedMessageException {
        return id(field) != 0;
    }

    /** Reads bytes and copies them. */
    Bytes bytes(String field) throws MalformedMessageException {
        byte[] copy = new byte[length(field)];
        source.get(copy);
        return Bytes.wrap(copy);
    }

    /**
     * Enters an embedded message. The reads that follow end with it. Returns the value that
     * {@link #leave} needs.
     */
    int enter(String field) throws MalformedMessageException {
        int size = length(field);
        int outer = source.limit();
        source.limit(source.position() + size);
        return outer;
    }

    /** Leaves an embedded message that was read to its end. */
    void leave(int outer) {
        source.limit(outer);
    }

    /**
     * Whether a repeated number is packed. If so, {@link #enter} it and read the numbers with
     * {@link #varint}.
     */
    boolean isPacked() {
        return wireType == Wire.LENGTH_DELIMITED;
    }

    /** The number of unread bytes, up to the end of the message that was last entered. */
    int remainingBytes() {
        return source.remaining();
    }

    /** Whether there are more packed numbers. */
    boolean hasMore() {
        return source.hasRemaining();
    }

    /** Reads a number without a field header. */
    long varint(String field) throws MalformedMessageException {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            if (!source.hasRemaining()) {
                throw new MalformedMessageException(field,
                        "the message is truncated in the middle of a varint");
            }
            byte next = source.get();
            if (shift == 63 && (next & 0xfe) != 0) {
                break;
            }
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new MalformedMessageException(field, "a varint exceeds 64 bits");
    }

    /** Skips a field that this version does not know. */
    void skip(String message) throws MalformedMessageException {
        switch (wireType) {
            case Wire.VARINT -> varint(message);
            case Wire.FIXED64 -> pass(message, Long.BYTES);
            case Wire.LENGTH_DELIMITED -> pass(message, length(message));
            case Wire.FIXED32 -> pass(message, Integer.BYTES);
            default -> throw new MalformedMessageException(message,
                    "unsupported protobuf wire type " + wireType);
        }
    }

    /** Reads the length of the next value, and checks that there are enough bytes. */
    private int length(String field) throws MalformedMessageException {
        expect(field, Wire.LENGTH_DELIMITED);
        long size = varint(field);
        if (size < 0 || size > source.remaining()) {
            throw new MalformedMessageException(field,
                    "the field has a length of " + Long.toUnsignedString(size) + " bytes, but only "
                            + source.remaining() + " bytes are left");
        }
        return (int) size;
    }

    private void pass(String message, int size) throws MalformedMessageException {
        if (size > source.remaining()) {
            throw new MalformedMessageException(message,
                    "the message is truncated in the middle of a field");
        }
        source.position(source.position() + size);
    }

    private void expect(String field, int type) throws MalformedMessageException {
        if (wireType != type) {
            throw new MalformedMessageException(field,
                    "the field has protobuf wire type " + wireType + " instead of " + type);
        }
    }
}
