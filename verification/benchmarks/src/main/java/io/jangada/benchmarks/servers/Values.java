// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Random;
import java.util.random.RandomGenerator;

/** The kinds of values that the benchmarks put. Thread-safe. */
public enum Values {
    /** Random bytes, which do not compress. Encrypted objects are like this. */
    RANDOM,
    /** Text that compresses like Kubernetes' objects: all values share their field names, and each has IDs of its own. */
    OBJECTS;

    private static final int TEMPLATE_BYTES = 2 << 10;
    private static final int WORD_BYTES = 16;
    private static final int REPEATED_WORDS_PERCENT = 50;
    /** Each field begins with an ID. */
    private static final int FIELD_BYTES = 128;
    private static final int ID_BYTES = 18;
    private static final byte[] HEX_DIGITS = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] TEMPLATE = template();

    /** A new value, which depends only on the state of {@code random}. */
    public ByteString next(RandomGenerator random, int valueBytes) {
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        if (this == OBJECTS) {
            for (int field = 0; field < valueBytes; field += FIELD_BYTES) {
                writeField(value, field);
            }
        }
        return UnsafeByteOperations.unsafeWrap(value);
    }

    /** The name in options and tables. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    private static void writeField(byte[] value, int begin) {
        int idEnd = Math.min(begin + ID_BYTES, value.length);
        for (int i = begin; i < idEnd; i++) {
            value[i] = HEX_DIGITS[value[i] & 0xf];
        }
        System.arraycopy(TEMPLATE, idEnd % TEMPLATE_BYTES, value, idEnd,
                Math.min(begin + FIELD_BYTES, value.length) - idEnd);
    }

    private static byte[] template() {
        Random random = new Random(1);
        StringBuilder text = new StringBuilder();
        for (int word = 0; word < TEMPLATE_BYTES / WORD_BYTES; word++) {
            if (word > 0 && random.nextInt(100) < REPEATED_WORDS_PERCENT) {
                int earlier = random.nextInt(word) * WORD_BYTES;
                text.append(text.substring(earlier, earlier + WORD_BYTES));
            } else {
                random.ints(WORD_BYTES, 'a', 'z' + 1).forEach(text::appendCodePoint);
            }
        }
        return text.toString().getBytes(StandardCharsets.US_ASCII);
    }
}
