// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.network.Warnings;
import io.jangada.network.pem.internal.PemBlock;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.util.Arrays;
import java.util.List;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.util.io.pem.PemObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** BouncyCastle writes the keys, and our code reads them without that library. */
class TlsFilesTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"RSA, 1024", "RSASSA-PSS, 1024", "EC, 256", "EC, 384", "EC, 521", "EdDSA, 255"})
    void readsPkcs8(String algorithm, int bits) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        PrivateKey key = generator.generateKeyPair().getPrivate();

        assertThat(read(pem(new PemObject("PRIVATE KEY", key.getEncoded())))).isEqualTo(key);
    }

    @Test
    void readsPkcs1() throws Exception {
        PrivateKey key = TestAuthority.pair("RSA", "1024").getPrivate();
        assertThat(pem(key)).contains("BEGIN RSA PRIVATE KEY");

        assertThat(read(pem(key))).isEqualTo(key);
    }

    @ParameterizedTest
    @ValueSource(strings = {"secp256r1", "secp384r1", "secp521r1"})
    void readsSec1AmongOtherTextAndWithWindowsLineEnds(String curve) throws Exception {
        KeyPair pair = TestAuthority.pair("EC", curve);
        String text = "Bag Attributes\n" + pem(new PemObject("EC PARAMETERS", new byte[]{5, 0}))
                + pem(new PemObject("EC PRIVATE KEY", sec1(pair)));

        ECPrivateKey read = (ECPrivateKey) read(text.replace("\n", " \r\n"));

        ECPrivateKey written = (ECPrivateKey) pair.getPrivate();
        assertThat(read.getS()).isEqualTo(written.getS());
        assertThat(read.getParams().getOrder()).isEqualTo(written.getParams().getOrder());
    }

    @Test
    void refusesAKeyThatIsCutShortAnywhere() throws Exception {
        byte[] key = sec1(TestAuthority.pair("EC", "secp521r1"));
        for (int length = 0; length < key.length; length++) {
            refused(pem(new PemObject("EC PRIVATE KEY", Arrays.copyOf(key, length))),
                    "not a private key");
        }
    }

    @Test
    void saysWhatIsWrongWithAKey() throws Exception {
        refused(pem(new PemObject("ENCRYPTED PRIVATE KEY", new byte[8])), "is encrypted");
        refused(pem(new PemObject("RSA PRIVATE KEY", new byte[8])).replaceFirst("\n",
                "\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\n"), "is encrypted");
        refused(pem(new PemObject("OPENSSH PRIVATE KEY", new byte[8])),
                "not supported; use a PKCS#8");
        refused("-----BEGIN PRIVATE KEY-----\nQUJD\n", "-----END PRIVATE KEY----- is missing");
        refused("-----BEGIN PRIVATE KEY-----\n?\n-----END PRIVATE KEY-----", "not valid Base64");
    }

    @Test
    void refusesAFileAboveTheLimit() {
        refused("x".repeat(1 << 20), "no private key");
        refused("x".repeat((1 << 20) + 1),
                "1048577 bytes, which is too large; the limit is 1048576");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\uFEFF%s\n%s\n", "\uFEFF%s\r\n\uFEFF%s\r\n", "%s%s", "%s\uFEFF%s"})
    void readsEachBlockOfFilesThatWereJoined(String layout) throws Exception {
        TestAuthority authority = new TestAuthority(directory, "authority");
        String certificate = Files.readString(authority.file()).strip();
        String list = PemBlock.text("X509 CRL",
                TlsFiles.revocations(authority.revokeNothing()).get(0).getEncoded()).strip();
        try (var warnings = new Warnings(TlsFiles.class.getName())) {
            assertThat(TlsFiles.certificates(write(layout.formatted(certificate, certificate))))
                    .hasSize(2);
            assertThat(TlsFiles.revocations(write(layout.formatted(list, list)))).hasSize(2);
            assertThat(warnings.lines()).isEmpty();
        }
    }

    @Test
    void dropsNoCertificateInSilenceUnlessItIsCommentedOut() throws Exception {
        String one = Files.readString(new TestAuthority(directory, "authority").file());
        List<String> unreadable = List.of(one.substring(1), "pasted: " + one,
                one.substring(one.indexOf('\n')), one.replace("CERTIFICATE", "TRUSTED CERTIFICATE"),
                "-----BEGIN EC PARAMETERS-----\n" + one,
                new String(one.getBytes(StandardCharsets.UTF_16LE), StandardCharsets.UTF_8));
        try (var warnings = new Warnings(TlsFiles.class.getName())) {
            for (String second : unreadable) {
                assertThat(TlsFiles.certificates(write(one + second))).hasSize(1);
            }
            assertThat(TlsFiles.certificates(write(one + one.replaceAll("(?m)^", "# "))))
                    .hasSize(1);
            assertThat(warnings.lines()).hasSameSizeAs(unreadable)
                    .allMatch(line -> line.endsWith("joined.pem\" blocks=2 read=1"));
        }
    }

    @Test
    void damagedAuthorityOfTheSystemDoesNotHideTheNextOne() throws Exception {
        String one = Files.readString(new TestAuthority(directory, "authority").file());
        assertThat(TlsFiles.encoded(write(one.replaceFirst("\n", "\n?") + one))).hasSize(1);
    }

    private Path write(String text) throws IOException {
        return Files.writeString(directory.resolve("joined.pem"), text);
    }

    /** The key with its curve and its public key, as openssl writes it. */
    private static byte[] sec1(KeyPair pair) throws IOException {
        ECPrivateKey key = (ECPrivateKey) pair.getPrivate();
        var shown = new DERBitString(SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded())
                .getPublicKeyData().getBytes());
        var curve = PrivateKeyInfo.getInstance(key.getEncoded()).getPrivateKeyAlgorithm()
                .getParameters();
        return new org.bouncycastle.asn1.sec.ECPrivateKey(key.getParams().getOrder().bitLength(),
                key.getS(), shown, curve).getEncoded();
    }

    private static String pem(Object object) throws IOException {
        var text = new StringWriter();
        try (var writer = new JcaPEMWriter(text)) {
            writer.writeObject(object);
        }
        return text.toString();
    }

    private PrivateKey read(String text) throws IOException {
        return TlsFiles.key(Files.writeString(directory.resolve("key.pem"), text));
    }

    private void refused(String text, String reason) {
        assertThatThrownBy(() -> read(text)).isInstanceOf(TlsFileException.class)
                .hasMessageContaining(reason);
    }
}
