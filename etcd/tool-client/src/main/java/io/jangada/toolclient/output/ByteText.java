// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.output;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/**
 * Converts bytes to text and back without a loss. Valid UTF-8 becomes normal text. Each other byte becomes a single low surrogate,
 * {@code U+DC00} plus the byte. So keys and values that are not UTF-8 can pass through arguments, which are texts.
 */
public final class ByteText {
    private static final char LONE = '\uDC00';

    private ByteText() {}

    /** The text for {@code bytes}. */
    public static String decode(ByteString bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder()
                .onMalformedInput(CodingErrorAction.REPORT)
                .onUnmappableCharacter(CodingErrorAction.REPORT);
        ByteBuffer in = bytes.asReadOnlyByteBuffer();
        CharBuffer out = CharBuffer.allocate(bytes.size());
        while (true) {
            CoderResult result = decoder.decode(in, out, true);
            if (!result.isError()) {
                return out.flip().toString();
            }
            for (int i = 0; i < result.length(); i++) {
                out.put((char) (LONE + (in.get() & 0xFF)));
            }
        }
    }

    /** The bytes for {@code text}: the reverse of {@link #decode}. */
    public static ByteString encode(String text) {
        if (text.chars().noneMatch(c -> isByte((char) c))) {
            return ByteString.copyFromUtf8(text);
        }
        ByteString.Output bytes = ByteString.newOutput(text.length());
        int position = 0;
        while (position < text.length()) {
            int character = text.codePointAt(position);
            position += Character.charCount(character);
            if (Character.isBmpCodePoint(character) && isByte((char) character)) {
                bytes.write(character - LONE);
            } else {
                byte[] utf8 = Character.toString(character).getBytes(StandardCharsets.UTF_8);
                bytes.write(utf8, 0, utf8.length);
            }
        }
        return bytes.toByteString();
    }

    /* Only bytes from 0x80 on are encoded like this. The low surrogate of a valid pair is not affected, since the caller sees the whole
     * code point. */
    private static boolean isByte(char c) {
        return c >= LONE + 0x80 && c <= LONE + 0xFF;
    }
}
