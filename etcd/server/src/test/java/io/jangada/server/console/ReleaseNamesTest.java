// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReleaseNamesTest {
    @ParameterizedTest
    @CsvSource({"{release: \"1.2.3\"}, 4, 1.2.3", "{release: \"\"}, 4, ''", "{term: 2}, 4, 0.4",
        "{term: 2}, 3, 0.3",
        "{term: 2}, 0, ''", "{term: 2}, 5, ''", "{}, 4, ''"})
    void theStateVersionNamesOnlyAnOlderPeerThatResponds(String figures, int stateVersion,
            String release) {
        assertThat(ReleaseNames.of(JsonParser.parseString(figures).getAsJsonObject(), stateVersion))
                .isEqualTo(release);
    }
}
