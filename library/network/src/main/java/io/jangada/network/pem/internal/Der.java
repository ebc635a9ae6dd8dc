// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.pem.internal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes and takes apart values in DER (X.690, 8.1), as far as keys, the names in certificates and a self-signed certificate
 * need it. A library for this would be twice as large as
 * all other dependencies of an embedding program. Pure functions.
 */
public final class Der {
    public static final int BIT_STRING = 0x03;
    public static final int OCTET_STRING = 0x04;
    public static final int UTC_TIME = 0x17;
    public static final int GENERALIZED_TIME = 0x18;
    /** The tag of field 0 if it wraps an encoded value. For another field, add its number. */
    public static final int EXPLICIT = 0xa0;
    /** The tag of field 0 if it has plain bytes. For another field, add its number. */
    public static final int IMPLICIT = 0x80;
    private static final int INTEGER = 0x02;
    static final int SEQUENCE = 0x30;
    private static final int LONG_FORM = 0x80;
    private static final int LENGTH_BYTES_MAX = 3;

    private Der() {}

    /** A value with {@code tag} and the joined {@code contents}. */
    public static byte[] value(int tag, byte[]... contents) {
        var out = new ByteArrayOutputStream();
        out.write(tag);
        int length = Arrays.stream(contents).mapToInt(one -> one.length).sum();
        if (length < LONG_FORM) {
            out.write(length);
        } else {
            int count = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
            out.write(LONG_FORM | count);
            for (int i = count - 1; i >= 0; i--) {
                out.write(length >> (Byte.SIZE * i));
            }
        }
        Arrays.stream(contents).forEach(out::writeBytes);
        return out.toByteArray();
    }

    /** A SEQUENCE of encoded values. */
    public static byte[] sequence(byte[]... values) {
        return value(SEQUENCE, values);
    }

    /** An INTEGER. */
    public static byte[] integer(BigInteger number) {
        return value(INTEGER, number.toByteArray());
    }

    /** The value at the start of {@code der}, which the caller must not change afterwards. */
    public static Value parse(byte[] der) throws IOException {
        return new Value(der, 0, der.length);
    }

    /** The contents of the {@code nth} value with {@code tag} in {@code sequence}, counted from 0. */
    static byte[] field(byte[] sequence, int tag, int nth) throws IOException {
        return parse(sequence).fields().stream().filter(field -> field.tag() == tag).skip(nth)
                .findFirst().orElseThrow(Der::missing).contents();
    }

    private static IOException missing() {
        return new IOException("a required DER field is missing");
    }

    /** An encoded value. Immutable. */
    public static final class Value {
        /** These bits of a tag say that the tag's number follows in further bytes. */
        private static final int LONG_TAG = 0x1f;

        private final byte[] der;
        private final int start;
        private final int contentsStart;
        private final int end;

        private Value(byte[] der, int start, int limit) throws IOException {
            int from = start + 2;
            require(from <= limit && (der[start] & LONG_TAG) != LONG_TAG);
            int length = Byte.toUnsignedInt(der[start + 1]);
            if (length >= LONG_FORM) {
                int count = length - LONG_FORM;
                require(count > 0 && count <= LENGTH_BYTES_MAX && from + count <= limit);
                length = new BigInteger(1, der, from, count).intValue();
                from += count;
            }
            require(from + length <= limit);
            this.der = der;
            this.start = start;
            this.contentsStart = from;
            this.end = from + length;
        }

        private static void require(boolean isValid) throws IOException {
            if (!isValid) {
                throw new IOException("a DER field is truncated or malformed");
            }
        }

        /** The first byte, from 0 to 255. */
        public int tag() {
            return Byte.toUnsignedInt(der[start]);
        }

        /** The bytes after the tag and the length. */
        public byte[] contents() {
            return Arrays.copyOfRange(der, contentsStart, end);
        }

        /** All bytes, with the tag and the length. */
        public byte[] encoded() {
            return Arrays.copyOfRange(der, start, end);
        }

        /** The values in the contents, in their order. */
        public List<Value> fields() throws IOException {
            List<Value> fields = new ArrayList<>();
            for (int at = contentsStart; at < end; at = fields.getLast().end) {
                fields.add(new Value(der, at, end));
            }
            return fields;
        }

        /** One of the {@link #fields}, counted from 0. */
        public Value field(int nth) throws IOException {
            return fields().stream().skip(nth).findFirst().orElseThrow(Der::missing);
        }
    }
}
