// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.auth;

import io.jangada.server.config.ConfigException;
import io.jangada.server.error.internal.FileErrors;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.util.Optional;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.params.RSAPrivateCrtKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;

/**
 * The keys in a PEM file: PKCS#8, PKCS#1 or SEC1, SubjectPublicKeyInfo, or a certificate. Immutable.
 *
 * @param publicKey the last one in the file; derived from the private key if there is no other
 * @param privateKey the last one in the file
 */
record PemKeys(Optional<PublicKey> publicKey, Optional<PrivateKey> privateKey) {

    /**
     * Reads {@code file}. Blocks.
     *
     * @throws ConfigException if the file is unreadable or not PEM
     */
    static PemKeys read(String flag, Path file) throws ConfigException {
        PublicKey publicKey = null;
        PrivateKey privateKey = null;
        JcaPEMKeyConverter converter = new JcaPEMKeyConverter();
        try (var parser = new PEMParser(
                new StringReader(Files.readString(file, StandardCharsets.ISO_8859_1)))) {
            for (Object next = parser.readObject(); next != null; next = parser.readObject()) {
                switch (next) {
                    case PrivateKeyInfo info -> {
                        privateKey = converter.getPrivateKey(info);
                        publicKey = converter.getPublicKey(publicHalf(info));
                    }
                    case PEMKeyPair pair -> {
                        privateKey = converter.getPrivateKey(pair.getPrivateKeyInfo());
                        publicKey = converter.getPublicKey(publicHalf(pair.getPrivateKeyInfo()));
                    }
                    case SubjectPublicKeyInfo info -> publicKey = converter.getPublicKey(info);
                    case X509CertificateHolder certificate -> publicKey = converter
                            .getPublicKey(certificate.getSubjectPublicKeyInfo());
                    default -> {
                    } // Parameters of a curve.
                }
            }
        } catch (IOException | RuntimeException unusable) {
            // For some malformed keys, the parser throws unchecked exceptions.
            throw new ConfigException(flag + "cannot read " + FileErrors.denial(unusable)
                    .orElseGet(() -> file + ": " + unusable.getMessage()));
        }
        return new PemKeys(Optional.ofNullable(publicKey), Optional.ofNullable(privateKey));
    }

    private static SubjectPublicKeyInfo publicHalf(PrivateKeyInfo info) throws IOException {
        AsymmetricKeyParameter half = switch (PrivateKeyFactory.createKey(info)) {
            case RSAPrivateCrtKeyParameters rsa ->
                new RSAKeyParameters(false, rsa.getModulus(), rsa.getPublicExponent());
            case ECPrivateKeyParameters curve -> new ECPublicKeyParameters(
                    new FixedPointCombMultiplier().multiply(curve.getParameters().getG(),
                            curve.getD()),
                    curve.getParameters());
            case Ed25519PrivateKeyParameters edwards -> edwards.generatePublicKey();
            default -> throw new IOException("a private key of an unknown kind");
        };
        return SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(half);
    }
}
