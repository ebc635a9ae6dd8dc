// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import com.google.protobuf.ByteString;
import io.jangada.toolclient.output.ByteText;
import java.util.Optional;

/** Reads quoted texts in Go's syntax: {@code "..."} with escapes, or {@code `...`} without. */
final class GoQuotes {
    private static final String PLAIN_ESCAPES = "abfnrtv\\\"'";
    private static final String PLAIN_CHARACTERS = "\u0007\b\f\n\r\t\u000b\\\"'";

    private GoQuotes() {}

    /** The index after the quoted text that starts at {@code start}; 0 if the closing quote is missing. */
    static int end(String text, int start) {
        char quote = text.charAt(start);
        if (quote == '`') {
            return text.indexOf('`', start + 1) + 1;
        }
        for (int i = start + 1; i < text.length(); i++) {
            if (text.charAt(i) == '\\') {
                i++;
            } else if (text.charAt(i) == quote) {
                return i + 1;
            }
        }
        return 0;
    }

    /**
     * The text inside the quotes; empty if Go does not know an escape in it. Bytes that are not UTF-8 are encoded as by {@link ByteText}.
     */
    static Optional<String> unquoted(String quoted) {
        return bytes(quoted).map(ByteText::decode);
    }

    /** The bytes inside the quotes, which need not be UTF-8; empty if Go does not know an escape in them. */
    static Optional<ByteString> bytes(String quoted) {
        String inner = quoted.substring(1, quoted.length() - 1);
        if (quoted.startsWith("`")) {
            return Optional.of(ByteText.encode(inner));
        }
        try {
            return Optional.of(unescaped(inner));
        } catch (IllegalArgumentException | StringIndexOutOfBoundsException _) {
            return Optional.empty();
        }
    }

    private static ByteString unescaped(String text) {
        ByteString.Output bytes = ByteString.newOutput();
        int position = 0;
        while (position < text.length()) {
            int character = text.codePointAt(position);
            position += Character.charCount(character);
            if (character == '\\') {
                position = escape(text, position, bytes);
            } else {
                add(bytes, character);
            }
        }
        return bytes.toByteString();
    }

    /** Decodes the escape whose letter is at {@code position}, and adds its bytes. Returns the index after the escape. */
    private static int escape(String text, int position, ByteString.Output bytes) {
        char letter = text.charAt(position);
        int plain = PLAIN_ESCAPES.indexOf(letter);
        if (plain >= 0) {
            add(bytes, PLAIN_CHARACTERS.charAt(plain));
            return position + 1;
        }
        return switch (letter) {
            case 'x' -> {
                bytes.write(Integer.parseInt(text.substring(position + 1, position + 3), 16));
                yield position + 3;
            }
            case 'u' -> {
                add(bytes, Integer.parseInt(text.substring(position + 1, position + 5), 16));
                yield position + 5;
            }
            case 'U' -> {
                add(bytes, Integer.parseInt(text.substring(position + 1, position + 9), 16));
                yield position + 9;
            }
            default -> {
                bytes.write(Integer.parseInt(text.substring(position, position + 3), 8));
                yield position + 3;
            }
        };
    }

    private static void add(ByteString.Output bytes, int character) {
        byte[] encoded = ByteText.encode(Character.toString(character)).toByteArray();
        bytes.write(encoded, 0, encoded.length);
    }
}
