// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.output;

import com.google.protobuf.ByteString;
import java.util.Locale;

/**
 * Text that a terminal shows and does not obey. Clients choose names, keys and values, and these must not move the cursor, begin a line of
 * their own, or reverse the text beside them. The escapes are those of JSON, so escaped JSON has the same value. A backslash stays as it
 * is: to escape a text twice changes nothing. Pure functions.
 */
public final class TerminalText {
    private TerminalText() {}

    /** {@code text} as one line, with an escape for each character that controls a terminal. */
    public static String line(String text) {
        int first = 0;
        while (first < text.length() && !isControl(text.charAt(first))) {
            first++;
        }
        if (first == text.length()) {
            return text;
        }
        var shown = new StringBuilder(text.length() + 16).append(text, 0, first);
        for (int i = first; i < text.length(); i++) {
            append(shown, text.charAt(i));
        }
        return shown.toString();
    }

    /** A key as one line. Bytes that are not UTF-8 become {@code \xNN}. */
    public static String key(ByteString key) {
        var shown = new StringBuilder(key.size());
        ByteText.decode(key).codePoints().forEach(character -> appendDecoded(shown, character));
        return shown.toString();
    }

    /** The same for a value, which keeps its tabs and the ends of its lines. */
    public static String value(ByteString value) {
        var shown = new StringBuilder(value.size());
        String text = ByteText.decode(value);
        for (int i = 0; i < text.length(); i = text.offsetByCodePoints(i, 1)) {
            int character = text.codePointAt(i);
            if (character == '\t' || character == '\n' || text.startsWith("\r\n", i)) {
                shown.appendCodePoint(character);
            } else {
                appendDecoded(shown, character);
            }
        }
        return shown.toString();
    }

    private static void appendDecoded(StringBuilder shown, int character) {
        if (!Character.isBmpCodePoint(character)) {
            shown.appendCodePoint(character);
        } else if (Character.isSurrogate((char) character)) {
            shown.append(GoText.hex(ByteText.encode(Character.toString(character))));
        } else {
            append(shown, (char) character);
        }
    }

    /** Appends {@code character}, or its escape if it controls a terminal. */
    public static void append(StringBuilder shown, char character) {
        switch (character) {
            case '\n' -> shown.append("\\n");
            case '\r' -> shown.append("\\r");
            case '\t' -> shown.append("\\t");
            default -> {
                if (isControl(character)) {
                    shown.append(String.format(Locale.ROOT, "\\u%04x", (int) character));
                } else {
                    shown.append(character);
                }
            }
        }
    }

    /* The controls of ECMA-48, the separators of lines and paragraphs, and the explicit directions of Unicode (UAX 9, 2.1 to 2.5). */
    private static boolean isControl(char character) {
        return Character.isISOControl(character) || (character >= 0x2028 && character <= 0x202e)
                || (character >= 0x2066 && character <= 0x2069);
    }
}
