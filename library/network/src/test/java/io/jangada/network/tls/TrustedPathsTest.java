// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.jangada.network.tls.TestAuthority.Wish;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({"alice, '', true, true", "alice, '', false, false", "alice, a.example, false, true",
        "a.example, a.else, true, false", "a.example, a.else, false, false"})
    void intermediateLimitsHostNamesEvenWithoutBouncyCastle(String user, String host,
            boolean hasBouncyCastle, boolean isAccepted, @TempDir Path directory) throws Exception {
        TestAuthority root = new TestAuthority(directory, "root");
        KeyPair key = TestAuthority.pair("EC", "secp256r1");
        GeneralSubtree[] permitted = {
            new GeneralSubtree(new GeneralName(GeneralName.dNSName, "example"))};
        TestAuthority team = root.below("team", Wish.of(key)
                .with(Wish.extension(Extension.basicConstraints, new BasicConstraints(true)))
                .with(Wish.extension(Extension.nameConstraints,
                        new NameConstraints(permitted, null))));
        List<X509Certificate> path = new ArrayList<>(
                certificates(team, user, host.isEmpty() ? Wish.of(key) : Wish.of(key, host)));
        path.addAll(TlsFiles.certificates(root.file()));

        URL[] own = {PathRules.class.getProtectionDomain().getCodeSource().getLocation()};
        try (var alone = new URLClassLoader(own, ClassLoader.getPlatformClassLoader())) {
            Throwable refusal = catchThrowable(
                    () -> check(hasBouncyCastle ? getClass().getClassLoader() : alone, path));

            if (isAccepted) {
                assertThat(refusal).isNull();
            } else {
                assertThat(refusal).cause().isInstanceOf(CertificateException.class)
                        .hasMessageContaining("name constraints");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"alice, true, true", "bob, true, false", "bob, false, true"})
    void trustedAuthorityLimitsSubjectsIfThatIsCritical(String user, boolean isCritical,
            boolean isAccepted, @TempDir Path directory) throws Exception {
        TestAuthority root = new TestAuthority(directory, "root");
        KeyPair key = TestAuthority.pair("EC", "secp256r1");
        GeneralSubtree[] permitted = {
            new GeneralSubtree(new GeneralName(GeneralName.directoryName, "CN=alice"))};
        TestAuthority team = root.below("team", Wish.of(key)
                .with(Wish.extension(Extension.basicConstraints, new BasicConstraints(true)))
                .with(new Extension(Extension.nameConstraints, isCritical,
                        new NameConstraints(permitted, null).getEncoded())));
        List<X509Certificate> chain = certificates(team, user, Wish.of(key));
        TrustedPaths paths = new TrustedPaths(List.of(chain.getLast()), InstantSource.system());

        Throwable refusal = catchThrowable(() -> paths
                .check(new X509Certificate[]{chain.get(0)}, TrustedPaths.Role.CLIENT));

        assertThat(refusal == null).as("%s", refusal).isEqualTo(isAccepted);
    }

    private static void check(ClassLoader classes, List<X509Certificate> path) throws Exception {
        Class<?> rules = classes.loadClass(PathRules.class.getName());
        Class<?> role = classes.loadClass(TrustedPaths.Role.class.getName());
        Constructor<?> made = rules.getDeclaredConstructor(role, Instant.class);
        Method check = rules.getDeclaredMethod("check", List.class);
        AccessibleObject.setAccessible(new AccessibleObject[]{made, check}, true);
        check.invoke(made.newInstance(role.getEnumConstants()[0], Instant.now()), path);
    }

    @Test
    void certificateWithoutASubjectIsRefusedWithItsCauseButSpoilsNoBundle(@TempDir Path directory)
            throws Exception {
        Path named = new TestAuthority(directory, "named").file();
        ASN1Encodable[] parts = ASN1Sequence
                .getInstance(TlsFiles.certificates(named).get(0).getEncoded()).toArray();
        ASN1Encodable[] fields = ASN1Sequence.getInstance(parts[0]).toArray();
        fields[3] = new DERSequence(); // The issuer. Bouncy Castle's builder refuses an empty one.
        parts[0] = new DERSequence(fields);
        Path file = Files.writeString(directory.resolve("unnamed.pem"),
                "-----BEGIN CERTIFICATE-----\n"
                        + Base64.getMimeEncoder()
                                .encodeToString(new DERSequence(parts).getEncoded())
                        + "\n-----END CERTIFICATE-----\n");
        assertThatThrownBy(() -> TlsFiles.authorities(file)).hasMessageContaining("has no subject");

        Files.writeString(file, Files.readString(named), StandardOpenOption.APPEND);

        assertThatThrownBy(() -> TlsFiles.certificates(file))
                .hasMessageContaining("has no subject");
        assertThat(TlsFiles.authorities(file)).isEqualTo(TlsFiles.certificates(named));
    }

    private static List<X509Certificate> certificates(TestAuthority issuer, String name, Wish wish)
            throws Exception {
        return TlsFiles.certificates(issuer.issue(name, wish).certificateFile());
    }
}
