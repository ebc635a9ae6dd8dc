// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.jangada.network.Warnings;
import io.jangada.network.pem.internal.PemBlock;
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
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    /** The JDK ignores an extension that it cannot read, unless it is critical. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oddNameSkipsNoConstraintWithoutBouncyCastle(boolean isInConstraints,
            @TempDir Path directory) throws Exception {
        TestAuthority root = new TestAuthority(directory, "root");
        KeyPair key = TestAuthority.pair("EC", "secp256r1");
        GeneralSubtree[] permitted = {
            new GeneralSubtree(new GeneralName(GeneralName.dNSName, "example"))};
        TestAuthority team = root.below("team", Wish.of(key)
                .with(Wish.extension(Extension.basicConstraints, new BasicConstraints(true)))
                .with(new Extension(Extension.nameConstraints, false,
                        new NameConstraints(permitted, isInConstraints ? allEmail() : null)
                                .getEncoded())));
        GeneralName[] names = {new GeneralName(GeneralName.dNSName, "a.else"),
            new GeneralName(GeneralName.uniformResourceIdentifier,
                    isInConstraints ? "https://a.else" : "etcd-1")};
        List<X509Certificate> path = new ArrayList<>(certificates(team, "a.example",
                Wish.of(key).with(new Extension(Extension.subjectAlternativeName, false,
                        new GeneralNames(names).getEncoded()))));
        path.addAll(TlsFiles.certificates(root.file()));

        URL[] own = {PathRules.class.getProtectionDomain().getCodeSource().getLocation()};
        try (var alone = new URLClassLoader(own, ClassLoader.getPlatformClassLoader())) {
            assertThatThrownBy(() -> check(alone, path)).cause()
                    .hasMessageContaining("has name constraints. To check them");
        }
    }

    @ParameterizedTest
    @CsvSource({"2.5.29.37, extended key usage", "2.5.29.15, may not sign certificates"})
    void malformedKeyUsageAllowsNothing(String extension, String reason, @TempDir Path directory)
            throws Exception {
        KeyPair key = TestAuthority.pair("EC", "secp256r1");
        TestAuthority team = new TestAuthority(directory, "root").below("team", Wish.of(key)
                .with(Wish.extension(Extension.basicConstraints, new BasicConstraints(true)))
                .with(new Extension(new ASN1ObjectIdentifier(extension), false, new byte[]{5, 0})));
        List<X509Certificate> chain = certificates(team, "member", Wish.of(key));
        TrustedPaths paths = new TrustedPaths(List.of(chain.getLast()), InstantSource.system());

        assertThatThrownBy(() -> paths.check(new X509Certificate[]{chain.getFirst()},
                TrustedPaths.Role.CLIENT)).hasMessageContaining(reason);
    }

    @Test
    void authorityThatTheJdkCannotReadIsSkippedUnlessAChainNeedsIt(@TempDir Path directory)
            throws Exception {
        TestAuthority root = new TestAuthority(directory, "root");
        KeyPair key = TestAuthority.pair("EC", "secp256r1");
        Path below = root.below("odd", Wish.of(key)
                .with(Wish.extension(Extension.basicConstraints, new BasicConstraints(true)))
                .with(Wish.extension(Extension.nameConstraints,
                        new NameConstraints(null, allEmail()))))
                .issue("below", Wish.of(key)).certificateFile();
        Path odd = directory.resolve("odd-cert.pem");
        Path bundle = Files.writeString(directory.resolve("bundle.pem"),
                Files.readString(root.file()) + Files.readString(odd));
        List<X509Certificate> usable = TlsFiles.certificates(root.file());

        try (var warnings = new Warnings(TlsFiles.class.getName())) {
            assertThat(TlsFiles.authorities(bundle)).isEqualTo(usable);
            assertThat(TlsFiles.certificates(bundle)).isEqualTo(usable);
            assertThat(warnings.lines()).hasSize(2)
                    .allMatch(line -> line.contains("the JDK cannot read certificate 2"));
        }
        assertThatThrownBy(() -> TlsFiles.certificates(below))
                .hasMessageContaining("the JDK cannot read certificate 2");
        assertThatThrownBy(() -> TlsFiles.authorities(odd))
                .hasMessageContaining("the JDK cannot read certificate 1");
        Files.writeString(bundle, PemBlock.text(PemBlock.CERTIFICATE, new byte[8]),
                StandardOpenOption.APPEND);
        assertThatThrownBy(() -> TlsFiles.authorities(bundle))
                .hasMessageContaining("not a certificate");
    }

    private static GeneralSubtree[] allEmail() {
        return new GeneralSubtree[]{
            new GeneralSubtree(new GeneralName(GeneralName.rfc822Name, ""))};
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
