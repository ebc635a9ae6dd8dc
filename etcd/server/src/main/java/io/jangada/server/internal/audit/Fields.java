// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.audit;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import java.net.SocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a line, or of an object in it, before {@link JsonLines} encodes them. They refer to keys and names, and never to a whole
 * request, so a waiting line keeps no value in memory. An empty text has no field. One thread fills it, and then another reads it.
 */
final class Fields {
    /** About the heap of a field, without its text. */
    private static final int FIELD_BYTES = 32;
    /** A text keeps this much even in a line that is full. */
    private static final int TEXT_BYTES_MIN = 256;

    private final List<Object> namesAndValues;
    /** The line that this is a part of, or this. Only its three fields below are in use. */
    private final Fields line;
    private final long bytesMax;
    private long bytes;
    private boolean isTruncated;

    /** The objects in a list. */
    record Parts(List<Fields> all) {}

    /** A line that truncates what goes beyond about {@code bytesMax}. */
    Fields(long bytesMax) {
        this.namesAndValues = new ArrayList<>(16);
        this.line = this;
        this.bytesMax = bytesMax;
    }

    private Fields(Fields line) {
        this.namesAndValues = new ArrayList<>(6);
        this.line = line;
        this.bytesMax = 0;
    }

    /** An object for a {@link #list} of this line. */
    Fields newPart() {
        line.bytes += FIELD_BYTES;
        return new Fields(line);
    }

    /** Whether the line takes another part. If not, it counts as truncated. */
    boolean hasRoom() {
        line.isTruncated |= line.bytes >= line.bytesMax;
        return line.bytes < line.bytesMax;
    }

    @CanIgnoreReturnValue
    Fields text(String name, ByteString text) {
        if (text.isEmpty()) {
            return this;
        }
        long room = room();
        if (text.size() <= room) {
            return add(name, text, text.size());
        }
        line.isTruncated = true;
        return add(name, ByteString.copyFrom(text.substring(0, (int) room).toByteArray()), room);
    }

    @CanIgnoreReturnValue
    Fields text(String name, String text) {
        if (text.length() > room()) {
            return text(name, ByteString.copyFromUtf8(text));
        }
        return text.isEmpty() ? this : add(name, text, text.length());
    }

    private long room() {
        return Math.max(TEXT_BYTES_MIN, line.bytesMax - line.bytes);
    }

    @CanIgnoreReturnValue
    Fields range(ByteString key, ByteString rangeEnd) {
        return text("key", key).text("range_end", rangeEnd);
    }

    /** Adds the constant's name in lower case. */
    @CanIgnoreReturnValue
    Fields word(String name, Enum<?> constant) {
        return add(name, constant, 0);
    }

    @CanIgnoreReturnValue
    Fields number(String name, long number) {
        return add(name, number, 0);
    }

    @CanIgnoreReturnValue
    Fields numberUnlessZero(String name, long number) {
        return number == 0 ? this : number(name, number);
    }

    /** Adds a lease's ID as {@code etcdctl} prints it, unless it is 0. As a number, it would lose digits in jq and JavaScript. */
    @CanIgnoreReturnValue
    Fields lease(long id) {
        return id == 0 ? this : text("lease", HexFormat.of().toHexDigits(id));
    }

    /** The same for the ID of a member. */
    @CanIgnoreReturnValue
    Fields member(long id) {
        return id == 0 ? this : text("target_member", Long.toHexString(id));
    }

    @CanIgnoreReturnValue
    Fields bool(String name, boolean value) {
        return add(name, value, 0);
    }

    /** Adds the field only if it is true. */
    @CanIgnoreReturnValue
    Fields flag(String name, boolean isSet) {
        return isSet ? bool(name, true) : this;
    }

    @CanIgnoreReturnValue
    Fields address(String name, @Nullable SocketAddress address) {
        return address == null ? this : add(name, address, 0);
    }

    @CanIgnoreReturnValue
    Fields time(String name, Instant time) {
        return add(name, time, 0);
    }

    /** Adds a list, which the caller may still extend. */
    void list(String name, List<Fields> parts) {
        add(name, new Parts(parts), 0);
    }

    @CanIgnoreReturnValue
    private Fields add(String name, Object value, long textBytes) {
        namesAndValues.add(name);
        namesAndValues.add(value);
        line.bytes += FIELD_BYTES + textBytes;
        return this;
    }

    /** About the heap that the line holds. */
    long bytes() {
        return line.bytes;
    }

    boolean isTruncated() {
        return line.isTruncated;
    }

    int count() {
        return namesAndValues.size() / 2;
    }

    String name(int field) {
        return (String) namesAndValues.get(2 * field);
    }

    Object value(int field) {
        return namesAndValues.get(2 * field + 1);
    }
}
