// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.output;

import com.google.protobuf.ByteString;
import io.jangada.server.config.GoDuration;
import io.jangada.server.internal.text.ByteSizes;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;

/** Texts in the format of Go's library, which etcdctl's output has. */
public final class GoText {
    private GoText() {}

    /** The text in double quotes, with escapes for characters that are not printable (Go's %q). */
    public static String quoted(String text) {
        return quoted(ByteString.copyFromUtf8(text));
    }

    /** The same for bytes. Bytes that are not UTF-8 become {@code \xNN}. */
    public static String quoted(ByteString bytes) {
        var quoted = new StringBuilder("\"");
        for (int i = 0; i < bytes.size();) {
            int length = characterBytes(bytes, i);
            if (length == 0) {
                quoted.append(hexByte(bytes.byteAt(i)));
                i++;
            } else {
                appendEscaped(quoted,
                        bytes.substring(i, i + length).toStringUtf8().codePointAt(0));
                i += length;
            }
        }
        return quoted.append('"').toString();
    }

    /** Every byte as {@code \xNN}. */
    public static String hex(ByteString bytes) {
        var hex = new StringBuilder(4 * bytes.size());
        for (int i = 0; i < bytes.size(); i++) {
            hex.append(hexByte(bytes.byteAt(i)));
        }
        return hex.toString();
    }

    /** An ID in hexadecimal without leading zeros. */
    public static String id(long id) {
        return Long.toHexString(id);
    }

    /** A lease's ID with sixteen hexadecimal digits. */
    public static String lease(long id) {
        return String.format(Locale.ROOT, "%016x", id);
    }

    /**
     * A size in decimal units: {@code 12 kB}, {@code 1.3 MB}.
     *
     * @param bytes not negative
     */
    public static String size(long bytes) {
        return ByteSizes.text(bytes);
    }

    /** A duration that is not negative. Below a second, it is in the largest suitable unit; otherwise in hours, minutes and seconds. */
    public static String duration(long nanos) {
        return GoDuration.text(Duration.ofNanos(nanos));
    }

    private static String hexByte(byte value) {
        return String.format(Locale.ROOT, "\\x%02x", value & 0xff);
    }

    /** The length of the character at {@code start}; 0 if the bytes there are not a character. */
    private static int characterBytes(ByteString bytes, int start) {
        int first = bytes.byteAt(start) & 0xff;
        int length = first < 0x80 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
        if (start + length > bytes.size()) {
            return 0;
        }
        try {
            StandardCharsets.UTF_8.newDecoder().decode(
                    ByteBuffer.wrap(bytes.substring(start, start + length).toByteArray()));
            return length;
        } catch (CharacterCodingException _) {
            return 0;
        }
    }

    private static void appendEscaped(StringBuilder quoted, int character) {
        switch (character) {
            case '"' -> quoted.append("\\\"");
            case '\\' -> quoted.append("\\\\");
            case 0x07 -> quoted.append("\\a");
            case '\b' -> quoted.append("\\b");
            case '\f' -> quoted.append("\\f");
            case '\n' -> quoted.append("\\n");
            case '\r' -> quoted.append("\\r");
            case '\t' -> quoted.append("\\t");
            case 0x0b -> quoted.append("\\v");
            default -> {
                if (isPrintable(character)) {
                    quoted.appendCodePoint(character);
                } else if (character < 0x80) {
                    quoted.append(hexByte((byte) character));
                } else {
                    quoted.append(String.format(Locale.ROOT,
                            character < 0x10000 ? "\\u%04x" : "\\U%08x", character));
                }
            }
        }
    }

    private static boolean isPrintable(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL, Character.FORMAT, Character.PRIVATE_USE, Character.SURROGATE,
                    Character.UNASSIGNED, Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR ->
                false;
            case Character.SPACE_SEPARATOR -> character == ' ';
            default -> true;
        };
    }
}
