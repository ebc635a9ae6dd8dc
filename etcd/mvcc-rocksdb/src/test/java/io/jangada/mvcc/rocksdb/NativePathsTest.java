// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class NativePathsTest {
    @Test
    void characterBeyondTheBasicPlaneIsRefused() throws IOException {
        NativePaths.check("/josé/日本", UTF_8);
        assertThatThrownBy(() -> NativePaths.check("/josé/🚀", UTF_8))
                .hasMessageContainingAll("/josé/🚀", "U+1F680", "no characters beyond U+FFFF");
    }

    @Test
    void localeWithoutUtf8AllowsOnlyAscii() throws IOException {
        NativePaths.check("/jose", ISO_8859_1);
        assertThatThrownBy(() -> NativePaths.check("/josé", ISO_8859_1))
                .hasMessageContainingAll("U+00E9", "ISO-8859-1");
    }
}
