// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.text;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.network.tls.TestAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CaBundleTest {
    private static final String UNREADABLE = """
            -----BEGIN CERTIFICATE-----
            MAMCAQE=
            -----END CERTIFICATE-----
            """;

    @Tag("slow")
    @Test
    void unreadableBlocksLeaveTheOthersUsable(@TempDir Path directory) throws Exception {
        String ca = Files.readString(new TestAuthority(directory, "ca").file());
        String bundle = "# CAs\n" + UNREADABLE + ca + "# A key\n"
                + UNREADABLE.replace("CERTIFICATE", "PRIVATE KEY") + ca;
        assertThat(CaBundle.parse(bundle.getBytes(US_ASCII))).hasSize(2);
    }

    @Test
    void bundleWithoutAReadableCertificateIsRefused() throws Exception {
        assertThatThrownBy(() -> CaBundle.parse(UNREADABLE.getBytes(US_ASCII)))
                .isInstanceOf(CertificateException.class);
        assertThat(CaBundle.parse(new byte[0])).isEmpty();
    }
}
