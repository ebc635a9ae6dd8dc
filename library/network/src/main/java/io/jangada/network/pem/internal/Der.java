// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.pem.internal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Arrays;

/**
 * Writes and takes apart values in DER (X.690, 8.1), as far as keys and a self-signed certificate
 * need it. The JDK parses and checks every result. A library for this would be twice as large as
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

    /** The contents of the {@code nth} value with {@code tag} in {@code sequence}, counted from 0. */
    static byte[] field(byte[] sequence, int tag, int nth) throws IOException {
        int seen = 0;
        for (int at = Span.of(sequence, 0).from(); at < sequence.length;) {
            Span contents = Span.of(sequence, at);
            if (Byte.toUnsignedInt(sequence[at]) == tag && seen++ == nth) {
                return Arrays.copyOfRange(sequence, contents.from(), contents.to());
            }
            at = contents.to();
        }
        throw new IOException("malformed key: a required DER field is missing");
    }

    /** Where the contents of a value are. */
    private record Span(int from, int to) {
        static Span of(byte[] der, int at) throws IOException {
            int from = at + 2;
            require(from <= der.length);
            int length = Byte.toUnsignedInt(der[at + 1]);
            if (length >= LONG_FORM) {
                int count = length - LONG_FORM;
                require(count <= LENGTH_BYTES_MAX && from + count <= der.length);
                length = new BigInteger(1, der, from, count).intValue();
                from += count;
            }
            require(from + length <= der.length);
            return new Span(from, from + length);
        }

        private static void require(boolean fits) throws IOException {
            if (!fits) {
                throw new IOException("malformed key: a DER field is truncated");
            }
        }
    }
}
