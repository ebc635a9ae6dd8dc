// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.audit;

import com.google.protobuf.ByteString;
import io.jangada.server.internal.logfiles.LineOutput;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Encodes lines as JSON, and passes them to an output in large writes. A line of any length needs only the one buffer. For one thread.
 *
 * <p>Valid UTF-8 stays as it is, apart from JSON's escapes. Within the JSON string, each other byte becomes the text {@code \xNN}, and so does
 * a backslash before an {@code x}. So replacing each {@code \xNN} by its byte gives the original bytes.
 */
final class JsonLines {
    private static final int BUFFER_BYTES = 256 << 10;
    /** Once a line ends beyond this position, the buffer is written. So only a line of over 192 KiB takes several writes. */
    private static final int WRITE_BYTES = 64 << 10;
    private static final int ADDRESSES_MAX = 1_024;
    private static final String HEX = "0123456789abcdef";
    private static final DateTimeFormatter SECOND = DateTimeFormatter
            .ofPattern("uuuu-MM-dd'T'HH:mm:ss.", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final ByteString member;
    private final LineOutput output;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private final Map<Enum<?>, String> words = new HashMap<>();
    private final Map<InetSocketAddress, String> addresses = new HashMap<>();
    private int length;
    private int bufferedCount;
    private long writtenCount;
    /* Most lines have the second of the line before them. */
    private long second = Long.MIN_VALUE;
    private String secondText = "";

    /** Each line names {@code member}. */
    JsonLines(String member, LineOutput output) {
        this.member = ByteString.copyFromUtf8(member);
        this.output = output;
    }

    /** The number of lines that the output has taken in full. */
    long writtenCount() {
        return writtenCount;
    }

    /**
     * Appends a line.
     *
     * @throws IOException if the output fails; the lines that it has not taken are forgotten
     */
    void add(Instant time, Fields line) throws IOException {
        ascii("{\"time\":");
        time(time);
        ascii(",\"member\":");
        text(member);
        put(',');
        fields(line);
        ascii(line.isTruncated() ? ",\"truncated\":true}\n" : "}\n");
        bufferedCount++;
        if (length >= WRITE_BYTES) {
            flush();
        }
    }

    /** Writes the buffer. Throws as {@link #add} does. */
    void flush() throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(buffer, 0, length);
        int count = bufferedCount;
        length = 0;
        bufferedCount = 0;
        try {
            if (bytes.hasRemaining()) {
                output.write(bytes);
            }
        } catch (IOException failed) {
            writtenCount += IntStream.range(0, bytes.position()).filter(i -> buffer[i] == '\n')
                    .count();
            throw failed;
        }
        writtenCount += count;
    }

    private void fields(Fields fields) throws IOException {
        for (int i = 0; i < fields.count(); i++) {
            ascii(i == 0 ? "\"" : ",\"");
            ascii(fields.name(i));
            ascii("\":");
            value(fields.value(i));
        }
    }

    private void value(Object value) throws IOException {
        switch (value) {
            case String text -> text(text);
            case ByteString text -> text(text);
            case Enum<?> constant -> quoted(
                    words.computeIfAbsent(constant, one -> one.name().toLowerCase(Locale.ROOT)));
            case InetSocketAddress address -> address(address);
            case SocketAddress _ -> quoted("unix");
            case Instant time -> time(time);
            case Fields.Parts(List<Fields> parts) -> {
                put('[');
                for (int i = 0; i < parts.size(); i++) {
                    ascii(i == 0 ? "{" : ",{");
                    fields(parts.get(i));
                    put('}');
                }
                put(']');
            }
            default -> ascii(value.toString()); // A number, true or false.
        }
    }

    /* Always with six decimals, so that times sort as texts. */
    private void time(Instant time) throws IOException {
        long whole = time.getEpochSecond();
        int nanos = time.getNano();
        if (whole != second) {
            second = whole;
            secondText = SECOND.format(time);
        }
        put('"');
        ascii(secondText);
        for (int unit = 100_000_000; unit >= 1_000; unit /= 10) {
            put('0' + nanos / unit % 10);
        }
        ascii("Z\"");
    }

    private void address(InetSocketAddress address) throws IOException {
        if (addresses.size() > ADDRESSES_MAX) {
            addresses.clear();
        }
        text(addresses.computeIfAbsent(address, NetUtil::toSocketAddressString));
    }

    private void text(String text) throws IOException {
        for (int i = 0; i < text.length(); i++) {
            if (!isPlain(text.charAt(i))) {
                text(ByteString.copyFromUtf8(text));
                return;
            }
        }
        quoted(text);
    }

    private static boolean isPlain(int character) {
        return character >= ' ' && character < 0x7f && character != '"' && character != '\\';
    }

    private void text(ByteString text) throws IOException {
        put('"');
        int at = 0;
        if (text.size() <= buffer.length - length) { // Most keys need no escape.
            text.copyTo(buffer, length);
            while (at < text.size() && isPlain(buffer[length + at])) {
                at++;
            }
            length += at;
        }
        while (at < text.size()) {
            int first = text.byteAt(at);
            if (isPlain(first)) {
                put(first);
                at++;
            } else {
                at += special(text, at);
            }
        }
        put('"');
    }

    /** Writes the character or the invalid byte at {@code at}, and returns its length. */
    private int special(ByteString text, int at) throws IOException {
        int first = text.byteAt(at) & 0xff;
        int size = first < 0x80 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
        int character = size == 1 ? first : decode(text, at, size);
        if (character < 0
                || (first == '\\' && at + 1 < text.size() && text.byteAt(at + 1) == 'x')) {
            hex("\\\\x", first, 2);
            return 1;
        }
        if (first == '"' || first == '\\') {
            put('\\');
            put(first);
        } else if (isControl(character)) {
            hex("\\u", character, 4);
        } else {
            for (int i = 0; i < size; i++) {
                put(text.byteAt(at + i));
            }
        }
        return size;
    }

    /** The character of the {@code size} bytes at {@code at}; -1 if they are not valid UTF-8 (RFC 3629, 4). */
    private static int decode(ByteString text, int at, int size) {
        int first = text.byteAt(at) & 0xff;
        if (first < 0xc2 || first > 0xf4 || at + size > text.size()) {
            return -1;
        }
        int character = first & (0x7f >> size);
        for (int i = 1; i < size; i++) {
            int next = text.byteAt(at + i);
            if ((next & 0xc0) != 0x80) {
                return -1;
            }
            character = (character << 6) | (next & 0x3f);
        }
        boolean isOverlong = (size == 3 && character < 0x800) || (size == 4 && character < 0x10000);
        boolean isSurrogate = character >= Character.MIN_SURROGATE
                && character <= Character.MAX_SURROGATE;
        return isOverlong || isSurrogate || character > Character.MAX_CODE_POINT ? -1 : character;
    }

    /* A client must not move a terminal's cursor, begin a line, or reverse the text beside its key (ECMA-48; UAX 9, 2.1 to 2.5). */
    private static boolean isControl(int character) {
        return Character.isISOControl(character) || (character >= 0x2028 && character <= 0x202e)
                || (character >= 0x2066 && character <= 0x2069);
    }

    private void hex(String prefix, int number, int digits) throws IOException {
        ascii(prefix);
        for (int digit = digits - 1; digit >= 0; digit--) {
            put(HEX.charAt((number >> (4 * digit)) & 0xf));
        }
    }

    private void quoted(String word) throws IOException {
        put('"');
        ascii(word);
        put('"');
    }

    private void ascii(String text) throws IOException {
        int from = length;
        int fitting = Math.min(text.length(), buffer.length - from);
        for (int i = 0; i < fitting; i++) {
            buffer[from + i] = (byte) text.charAt(i);
        }
        length = from + fitting;
        for (int i = fitting; i < text.length(); i++) {
            put(text.charAt(i));
        }
    }

    private void put(int next) throws IOException {
        if (length == buffer.length) {
            flush();
        }
        buffer[length++] = (byte) next;
    }
}
