// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TerminalTextTest {
    /** NUL, bell, backspace, escape, delete, next line, CSI, line separator, right-to-left override and isolate. */
    @ParameterizedTest
    @ValueSource(ints = {0, 7, 8, 0x1b, 0x7f, 0x85, 0x9b, 0x2028, 0x202e, 0x2067})
    void aControlGetsTheEscapeOfJson(int control) {
        String escaped = TerminalText.line("a" + Character.toString(control) + "b");

        assertThat(escaped).isEqualTo("a\\u%04xb".formatted(control));
        assertThat(TerminalText.line(escaped)).isEqualTo(escaped);
    }

    @Test
    void lettersOfAllScriptsStay() {
        String text = "ação \\ \" 名前 שם 😀";

        assertThat(TerminalText.line(text)).isEqualTo(text);
        assertThat(TerminalText.key(ByteString.copyFromUtf8(text))).isEqualTo(text);
        assertThat(TerminalText.value(ByteString.copyFromUtf8(text))).isEqualTo(text);
    }

    @Test
    void aKeyIsOneLineAndAValueKeepsItsLines() {
        ByteString bytes = ByteString.copyFromUtf8("a\tb\r\nc\rd\n")
                .concat(ByteString.copyFrom(new byte[]{(byte) 0x9b}));

        assertThat(TerminalText.key(bytes)).isEqualTo("a\\tb\\r\\nc\\rd\\n\\x9b");
        assertThat(TerminalText.value(bytes)).isEqualTo("a\tb\r\nc\\rd\n\\x9b");
    }
}
