// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.config.ConfigException;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.time.Instant;
import java.util.Date;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.jcajce.JcaX509v1CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The forms of key files for tokens. BouncyCastle writes them. */
class JwtKeyFilesTest {
    private static final String FLAG = "--flag: ";

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"RSA, 1024", "EC, 256", "EC, 521", "Ed25519, 255"})
    void readsPublicKeyOrComputesItFromThePrivateKey(String algorithm, int bits) throws Exception {
        KeyPair pair = pair(algorithm, bits);

        assertThat(publicKey(pair.getPublic())).isEqualTo(pair.getPublic());
        assertThat(publicKey(pkcs8(pair))).isEqualTo(pair.getPublic());
    }

    @Test
    void readsPublicKeyInPkcs1() throws Exception {
        PublicKey key = pair("RSA", 1024).getPublic();
        byte[] pkcs1 = SubjectPublicKeyInfo.getInstance(key.getEncoded()).getPublicKeyData()
                .getBytes();

        assertThat(publicKey(new PemObject("RSA PUBLIC KEY", pkcs1))).isEqualTo(key);
    }

    @ParameterizedTest
    @CsvSource({"CERTIFICATE, CN=tokens", "X509 CERTIFICATE, CN=tokens", "CERTIFICATE, ''"})
    void readsTheKeyOfACertificate(String label, String subject) throws Exception {
        KeyPair pair = pair("EC", 256);
        Date date = Date.from(Instant.EPOCH);
        byte[] certificate = new JcaX509v1CertificateBuilder(new X500Principal("CN=issuer"),
                BigInteger.ONE, date, date, new X500Principal(subject), pair.getPublic())
                .build(new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate()))
                .getEncoded();

        assertThat(publicKey(new PemObject(label, certificate))).isEqualTo(pair.getPublic());
    }

    @Test
    void lastKeyWithoutAPasswordCounts() throws Exception {
        KeyPair last = pair("EC", 256);
        Path file = write(pkcs8(pair("EC", 256)), pkcs8(last), zeros("ENCRYPTED PRIVATE KEY"),
                zeros("EC PARAMETERS"));

        assertThat(JwtKeyFiles.privateKey(FLAG, file)).isEqualTo(last.getPrivate());
        assertThat(JwtKeyFiles.publicKey(FLAG, file)).isEqualTo(last.getPublic());
    }

    @ParameterizedTest
    @CsvSource({"ENCRYPTED PRIVATE KEY, the key is encrypted", "PRIVATE KEY, not a private key",
        "PUBLIC KEY, not a public key", "CERTIFICATE, not a public key",
        "EC PARAMETERS, has no public key"})
    void errorNamesFlagFileAndProblem(String label, String problem) throws Exception {
        Path file = write(zeros(label));

        assertThatThrownBy(() -> JwtKeyFiles.publicKey(FLAG, file))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(FLAG, file.toString(), problem);
    }

    @Test
    void refusesAPrivateKeyThatCannotSignTokens() throws Exception {
        Path file = write(pkcs8(pair("Ed448", 448)));

        assertThatThrownBy(() -> JwtKeyFiles.privateKey(FLAG, file))
                .hasMessageContaining("must be an RSA, EC or Ed25519 key");
    }

    private PublicKey publicKey(Object block) throws Exception {
        return JwtKeyFiles.publicKey(FLAG, write(block));
    }

    private Path write(Object... blocks) throws IOException {
        Path file = folder.resolve("key.pem");
        try (var writer = new JcaPEMWriter(Files.newBufferedWriter(file))) {
            for (Object block : blocks) {
                writer.writeObject(block);
            }
        }
        return file;
    }

    private static PemObject pkcs8(KeyPair pair) {
        return new PemObject("PRIVATE KEY", pair.getPrivate().getEncoded());
    }

    private static PemObject zeros(String label) {
        return new PemObject(label, new byte[8]);
    }

    private static KeyPair pair(String algorithm, int bits) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        return generator.generateKeyPair();
    }
}
