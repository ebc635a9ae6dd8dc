// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import java.nio.ByteBuffer;

/**
 * The content of unwritten space in a segment: a word of 8 bytes, repeated. Immutable.
 *
 * <p>The first 4 bytes of the word are zeros, and no record's header begins with these.
 */
record Blank(long word) {
    /** For segments of version 1. A sector that the disk has lost looks the same. */
    static final Blank ZEROS = new Blank(0);
    /** For later segments. The word ends with "free" in ASCII. */
    static final Blank FREE = new Blank(0x66726565L);

    /**
     * Whether a part of a segment is blank.
     *
     * @param at the start of the part in {@code buffer}; parts start and end at multiples of 8
     */
    boolean covers(ByteBuffer buffer, int at, int count) {
        if (count == 0) {
            return true;
        }
        // If each word equals the next one, all equal the first. The JDK's comparison of ranges is fast even while the process starts, when a loop of ours would still be interpreted.
        int rest = count - Long.BYTES;
        return buffer.getLong(at) == word
                && buffer.slice(at, rest).equals(buffer.slice(at + Long.BYTES, rest));
    }

    /** Creates {@code count} blank bytes, for a position in the file that is a multiple of 8. */
    ByteBuffer bytes(int count) {
        ByteBuffer bytes = ByteBuffer
                .allocateDirect((int) RecordFormat.padded(count));
        while (bytes.hasRemaining()) {
            bytes.putLong(word);
        }
        return bytes.flip().limit(count);
    }
}
