// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.network.tls.TestAuthority.Wish;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class TrustedPathsTest {
    /** If two names issue each other's certificates, there are too many paths to try them all. */
    @Tag("slow")
    @Test
    @Timeout(value = 1, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void certificatesOfAStrangerAreNotTriedInEveryOrder(@TempDir Path directory)
            throws Exception {
        KeyPair key = TestAuthority.pair("EC", "secp256r1");
        Wish issuer = Wish.of(key)
                .with(Wish.extension(Extension.basicConstraints, new BasicConstraints(true)));
        TestAuthority a = new TestAuthority(directory, "a");
        TestAuthority b = new TestAuthority(directory, "b");
        List<X509Certificate> chain = new ArrayList<>(certificates(a, "member", Wish.of(key)));
        for (int i = 0; i < 12; i++) {
            chain.addAll(certificates(b, "a", issuer));
            chain.addAll(certificates(a, "b", issuer));
        }
        TrustedPaths paths = new TrustedPaths(
                TlsFiles.certificates(new TestAuthority(directory, "trusted").file()),
                InstantSource.system());

        assertThatThrownBy(() -> paths.check(chain.toArray(X509Certificate[]::new),
                TrustedPaths.Role.CLIENT)).isInstanceOf(CertificateException.class)
                .hasMessageContaining("is not signed by a trusted CA");
    }

    private static List<X509Certificate> certificates(TestAuthority issuer, String name, Wish wish)
            throws Exception {
        return TlsFiles.certificates(issuer.issue(name, wish).certificateFile());
    }
}
