// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.print;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"to https://u:pw@h:1: no | to https://u:***@h:1: no",
        "http://u:p/w@x@h:1 | http://u:***@h:1", "http://:123@h | http://:***@h",
        "http://a:1,http://u:pw@b:2,http://v:pw@c:3 | http://a:1,http://u:***@b:2,http://v:***@c:3"})
    void passwordInAUrlIsHidden(String text, String shown) {
        assertThat(Secrets.hidden(text)).isEqualTo(shown);
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://h:1/a@b", "http://[::1]:2379/a@b", "http://h:1 of a@b",
        "http://u@h:1", "key:a@b"})
    void otherTextStays(String text) {
        assertThat(Secrets.hidden(text)).isEqualTo(text);
    }
}
