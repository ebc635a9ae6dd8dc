// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Names that could slip past a constraint. {@code CertificatesBesideEtcdIT} compares the ordinary ones with etcd. */
class NameMatchTest {
    @ParameterizedTest
    @CsvSource(delimiter = ' ', textBlock = """
            spiffe://example.com/auth0|1 example.com
            https://example.com@other.org:1/a@example.com other.org
            https://other.org#@example.com other.org
            spiffe://other.org%40example.com/a ''
            spiffe://other.org%2F.example.com/ ''
            https://other.org\\@example.com/ ''
            https://example.com./ ''
            https://10.0.0.1/ ''
            https://[::1]/ ''
            //example.com/a example.com
            urn:example.com ''
            """)
    void uriHasOnlyTheHostThatItSpellsOut(String uri, String host) {
        assertThat(NameMatch.domainOfUri(uri).orElse("")).isEqualTo(host);
    }

    @ParameterizedTest
    @CsvSource({"a.b+c@example.com, true", "a..b@example.com, false", "a@b@example.com, false",
        "a(b)@example.com, false", "\"a\"@example.com, false", "a@example.com., false"})
    void mailboxHasOneSpelling(String name, boolean isPlain) {
        assertThat(NameMatch.isMailbox(name)).isEqualTo(isPlain);
    }
}
