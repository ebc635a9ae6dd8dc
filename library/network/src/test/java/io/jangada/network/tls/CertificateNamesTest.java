// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.network.pem.internal.Der;
import io.jangada.network.tls.TestAuthority.Wish;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.Extension;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CertificateNamesTest {
    private static final int SET = 0x31;
    private static final int UTF8_STRING = 0x0c;

    @TempDir
    Path directory;

    private PeerTls tls;
    private X509Certificate certificate;

    @BeforeEach
    void issue() throws Exception {
        tls = new TestAuthority(directory, "one").mutual("infra0", "a.example", "*.b.example",
                "10.0.0.1");
        certificate = TlsFiles.certificates(tls.certificateFile()).get(0);
    }

    @Test
    void hostNamesAndAddressesAreMatched() throws Exception {
        AlternativeNames names = AlternativeNames.of(certificate);

        assertThat(names.include("a.example")).isTrue();
        assertThat(names.include("A.Example")).isTrue();
        assertThat(names.include("x.b.example")).isTrue();
        assertThat(names.include("10.0.0.1")).isTrue();

        assertThat(names.include("b.example")).isFalse();
        assertThat(names.include("y.x.b.example")).isFalse();
        assertThat(names.include(".b.example")).isFalse();
        assertThat(names.include("10.0.0.2")).isFalse();
        assertThat(names.include("infra0")).isFalse();
    }

    @Test
    void oneOfTheAllowedNamesIsEnough() throws Exception {
        new CertificateNames(tls).check(certificate);
        new CertificateNames(tls.withAllowedCommonNames(List.of("x", "infra0")))
                .check(certificate);
        new CertificateNames(tls.withAllowedHostnames(List.of("x", "a.example")))
                .check(certificate);

        assertThatThrownBy(() -> new CertificateNames(
                tls.withAllowedCommonNames(List.of("infra1"))).check(certificate))
                .isInstanceOf(CertificateException.class).hasMessageContaining("\"infra0\"");
        assertThatThrownBy(() -> new CertificateNames(
                tls.withAllowedHostnames(List.of("c.example"))).check(certificate))
                .isInstanceOf(CertificateException.class);
    }

    /** RDNs are separated by {@code /}, and their attributes by {@code +}. The encoding keeps their order, as Go does. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"CN=admins/CN=alice+SERIALNUMBER=7 | alice",
        "CN=admins/C=US+CN=alice/O=firm | alice", "CN=alice+CN=bob | bob",
        "CN=administrators+CN=al | al", "CN=admins/CN= | ''", "O=firm/OU=CN=root |",
        "CN=#a,b\\2c \"c\"; | #a,b\\2c \"c\";"})
    void lastCommonNameInTheEncodingCounts(String subject, @Nullable String user)
            throws Exception {
        byte[][] rdns = Stream.of(subject.split("/"))
                .map(rdn -> Der.value(SET, Stream.of(rdn.split("\\+")).map(one -> one.split("=", 2))
                        .map(one -> attribute(one[0], UTF8_STRING, one[1].getBytes(UTF_8)))
                        .toArray(byte[][]::new)))
                .toArray(byte[][]::new);

        assertThat(CertificateNames.commonName(withSubject(rdns)))
                .isEqualTo(Optional.ofNullable(user));
    }

    @ParameterizedTest
    @CsvSource({"0x0c, 6ac3bc, jü", "0x13, 6a6f, jo", "0x16, 6a406f, j@o", "0x12, 3432, 42",
        "0x14, 6afc, jü", "0x1e, 006a00fc, jü", "0x1e, 006a00fc0000, jü", "0x0c, 6afc,",
        "0x13, 6afc,", "0x1e, 006a00,", "0x1e, d800,", "0x1c, 0000006a,", "0x04, 6a6f,"})
    void commonNameIsDecodedAsInGoAndNeverReplacedByAnEarlierOne(int tag, String hex,
            @Nullable String user) throws Exception {
        X509Certificate odd = withSubject(
                Der.value(SET, attribute("CN", UTF8_STRING, "root".getBytes(UTF_8))),
                Der.value(SET, attribute("CN", tag, HexFormat.of().parseHex(hex))));

        assertThat(CertificateNames.commonName(odd)).isEqualTo(Optional.ofNullable(user));
    }

    /** The JDK refuses each of these names: a URI without a scheme, an empty host name, and an empty email address. */
    @ParameterizedTest
    @CsvSource({"6, etcd-1", "2, ''", "1, ''"})
    void oddNameNeitherHidesTheOthersNorSkipsTheSourceCheck(int kind, String name)
            throws Exception {
        X509Certificate odd = withAlternativeNames(
                Der.sequence(Der.value(Der.IMPLICIT + kind, name.getBytes(UTF_8)),
                        Der.value(Der.IMPLICIT + 7, new byte[]{10, 0, 0, 1})));

        CertificateNames.requireFor("10.0.0.1", odd);
        SourceNames.check(odd, "10.0.0.1", _ -> List.of());
        assertThatThrownBy(() -> SourceNames.check(odd, "127.0.0.1", _ -> List.of()))
                .hasMessageContaining("is not valid for 127.0.0.1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"30058703010203", "3004820561"})
    void malformedAlternativeNamesFailTheSourceCheck(String hex) throws Exception {
        X509Certificate malformed = withAlternativeNames(HexFormat.of().parseHex(hex));

        assertThatThrownBy(() -> SourceNames.check(malformed, "127.0.0.1", _ -> List.of()))
                .hasMessageContaining("has malformed alternative names");
    }

    private static byte[] attribute(String type, int tag, byte[] value) {
        try {
            return Der.sequence(BCStyle.INSTANCE.attrNameToOID(type).getEncoded(),
                    Der.value(tag, value));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /* Bouncy Castle's builder would sort the attributes. The signature does not matter here. */
    private X509Certificate withSubject(byte[]... rdns) throws Exception {
        Der.Value whole = Der.parse(certificate.getEncoded());
        byte[][] fields = whole.field(0).fields().stream().map(Der.Value::encoded)
                .toArray(byte[][]::new);
        fields[5] = Der.sequence(rdns);
        return TlsFiles.certificate(Der.sequence(Der.sequence(fields), whole.field(1).encoded(),
                whole.field(2).encoded()));
    }

    private X509Certificate withAlternativeNames(byte[] names) throws Exception {
        Wish wish = Wish.of(TestAuthority.pair("EC", "secp256r1"))
                .with(new Extension(Extension.subjectAlternativeName, false, names));
        return TlsFiles.certificates(
                new TestAuthority(directory, "two").issue("odd", wish).certificateFile())
                .getFirst();
    }
}
