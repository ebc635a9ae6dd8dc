// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonLinesTest {
    private static final Instant TIME = Instant.parse("2030-01-02T03:04:05.000670Z");
    private static final Pattern ESCAPE = Pattern.compile("\\\\x(..)");

    private final MemoryOutput output = new MemoryOutput();
    private final JsonLines json = new JsonLines("m1", output);

    @Test
    void lineHasItsFieldsInOrder() throws IOException {
        Fields line = new Fields(Long.MAX_VALUE).word("result", Result.OK).text("user", "")
                .address("address", new InetSocketAddress(InetAddress.ofLiteral("::1"), 7))
                .number("revision", 3).lease(255).flag("cancelled", false);
        line.list("ops", List.of(line.newPart().text("key", "a"), line.newPart().bool("b", false)));
        json.add(TIME, line);
        json.flush();

        assertThat(output.text()).isEqualTo(
                """
                        {"time":"2030-01-02T03:04:05.000670Z","member":"m1","result":"ok","address":"[::1]:7",\
                        "revision":3,"lease":"00000000000000ff","ops":[{"key":"a"},{"b":false}]}
                        """);
    }

    @Test
    void utf8StaysText() throws IOException {
        String key = "/ação/\"😀\"\\n\n\0\033[2J\u0085\u2028\u202e";
        write(ByteString.copyFromUtf8(key));

        assertThat(keys()).containsExactly(key);
        assertThat(output.text()).contains("/ação/", "😀").hasLineCount(1)
                .doesNotContain("\0", "\033", "\u0085", "\u2028", "\u202e");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ff", "80", "c0af", "e080af", "f08080af", "eda080", "f4908080", "e282"})
    void otherBytesAreEscaped(String hex) throws IOException {
        write(ByteString.fromHex("61" + hex));

        assertThat(keys()).containsExactly("a" + hex.replaceAll("..", "\\\\x$0"));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void everyKeyCanBeRestored(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        byte[] alphabet = HexFormat.of().parseHex("5c5c787866302200e280a8c3a9f09f9880edff0a7f");
        List<ByteString> written = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            byte[] key = new byte[i == 250 ? 1 << 18 : random.nextInt(1, 12)];
            for (int at = 0; at < key.length; at++) {
                key[at] = alphabet[random.nextInt(alphabet.length)];
            }
            written.add(ByteString.copyFrom(key));
            write(written.getLast());
        }

        assertThat(keys().stream().map(JsonLinesTest::restored).toList().equals(written)).isTrue();
    }

    @Test
    void fullLineIsTruncatedAndSaysSo() throws IOException {
        json.add(TIME, new Fields(1_000).text("key", "k".repeat(5_000)).text("role", "kept"));
        json.flush();

        assertThat(keys()).containsExactly("k".repeat(1_000));
        assertThat(output.text()).endsWith("\"role\":\"kept\",\"truncated\":true}\n");
    }

    private void write(ByteString key) throws IOException {
        json.add(TIME, new Fields(Long.MAX_VALUE).text("key", key));
        json.flush();
    }

    private List<String> keys() {
        return output.lines().stream().map(line -> line.get("key").getAsString()).toList();
    }

    /** Follows the manual. */
    private static ByteString restored(String text) {
        String bytes = ByteString.copyFromUtf8(text).toString(StandardCharsets.ISO_8859_1);
        return ByteString.copyFrom(
                ESCAPE.matcher(bytes)
                        .replaceAll(escape -> Matcher.quoteReplacement(
                                Character.toString(HexFormat.fromHexDigits(escape.group(1))))),
                StandardCharsets.ISO_8859_1);
    }
}
