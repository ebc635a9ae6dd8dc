// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.pem.internal;

import java.io.IOException;
import java.math.BigInteger;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;

/**
 * Decodes the key in a PEM block. The JDK reads only the forms that name the key's algorithm: PKCS#8 (RFC 5208) and SubjectPublicKeyInfo
 * (RFC 5280). So this class first wraps the older forms, PKCS#1 and SEC1, in those. Pure functions.
 */
public final class KeyDecoder {
    private static final List<String> PRIVATE_ALGORITHMS = List.of("EC", "RSA", "EdDSA",
            "RSASSA-PSS", "DSA");
    /** DSA is left out: no token uses it, and the JDK's decoder mistakes some compressed points of a curve for DSA keys. */
    private static final List<String> PUBLIC_ALGORITHMS = List.of("EC", "RSA", "EdDSA",
            "RSASSA-PSS");
    /** rsaEncryption, without parameters (RFC 8017, A.1). */
    private static final String RSA = "06092a864886f70d0101010500";
    /** id-ecPublicKey; the curve follows (RFC 5480, 2.1.1). */
    private static final String EC = "06072a8648ce3d0201";
    private static final String PUBLIC_KEY = "PUBLIC KEY";
    private static final String RSA_PUBLIC_KEY = "RSA PUBLIC KEY";
    private static final String OLD_CERTIFICATE = "X509 CERTIFICATE";
    /** In a certificate, the key follows the signature's algorithm, the issuer, the validity and the subject (RFC 5280, 4.1). */
    private static final int SEQUENCES_BEFORE_KEY = 4;

    private interface Decoding<K> {
        K by(KeyFactory factory) throws InvalidKeySpecException;
    }

    private KeyDecoder() {}

    /**
     * The private key in {@code block}.
     *
     * @throws IOException with the problem, to which the caller adds the file's name
     */
    public static PrivateKey privateKey(PemBlock block) throws IOException {
        if (block.isEncrypted()) {
            throw new IOException(
                    "the key is encrypted, which is not supported; provide an unencrypted private key");
        }
        try {
            var spec = new PKCS8EncodedKeySpec(pkcs8(block));
            return decode(PRIVATE_ALGORITHMS, factory -> factory.generatePrivate(spec));
        } catch (IOException | RuntimeException e) {
            // The JDK throws unchecked exceptions for some malformed keys.
            throw new IOException("not a private key: " + e.getMessage(), e);
        }
    }

    private static byte[] pkcs8(PemBlock block) throws IOException {
        byte[] content = block.content();
        return switch (block.type()) {
            case PemBlock.PRIVATE_KEY -> content;
            case "RSA PRIVATE KEY" -> pkcs8(Der.sequence(HexFormat.of().parseHex(RSA)), content);
            // Field 0 is the curve (RFC 5915, 3).
            case "EC PRIVATE KEY" -> pkcs8(Der.sequence(HexFormat.of().parseHex(EC),
                    Der.field(content, Der.EXPLICIT, 0)), content);
            default -> throw new IOException(
                    "the PEM type " + block.type()
                            + " is not supported; use a PKCS#8, PKCS#1 or SEC1 key");
        };
    }

    private static byte[] pkcs8(byte[] algorithm, byte[] key) {
        return Der.sequence(Der.integer(BigInteger.ZERO), algorithm,
                Der.value(Der.OCTET_STRING, key));
    }

    /** Whether {@code block} is a public key or a certificate. */
    public static boolean hasPublicKey(PemBlock block) {
        return List.of(PUBLIC_KEY, RSA_PUBLIC_KEY, PemBlock.CERTIFICATE, OLD_CERTIFICATE)
                .contains(block.type());
    }

    /**
     * The key in {@code block}, which is a public key or a certificate. Nothing else in a certificate is checked.
     *
     * @throws IOException with the problem, to which the caller adds the file's name
     */
    public static PublicKey publicKey(PemBlock block) throws IOException {
        try {
            var spec = new X509EncodedKeySpec(subjectPublicKeyInfo(block));
            return decode(PUBLIC_ALGORITHMS, factory -> factory.generatePublic(spec));
        } catch (IOException | RuntimeException e) {
            throw new IOException("not a public key: " + e.getMessage(), e);
        }
    }

    private static byte[] subjectPublicKeyInfo(PemBlock block) throws IOException {
        byte[] content = block.content();
        byte[] noUnusedBits = {0};
        return switch (block.type()) {
            case PUBLIC_KEY -> content;
            case RSA_PUBLIC_KEY -> Der.sequence(Der.sequence(HexFormat.of().parseHex(RSA)),
                    Der.value(Der.BIT_STRING, noUnusedBits, content));
            // The JDK's parser refuses some certificates whose key is good, such as those without an issuer's name.
            case PemBlock.CERTIFICATE, OLD_CERTIFICATE ->
                sequenceIn(sequenceIn(content, 0), SEQUENCES_BEFORE_KEY);
            default ->
                throw new IOException("the PEM block has the unsupported type " + block.type());
        };
    }

    private static byte[] sequenceIn(byte[] outer, int nth) throws IOException {
        return Der.sequence(Der.field(outer, Der.SEQUENCE, nth));
    }

    private static <K> K decode(List<String> algorithms, Decoding<K> decoding) throws IOException {
        var failure = new IOException("the key is corrupt, or its algorithm is not one of "
                + String.join(", ", algorithms));
        for (String algorithm : algorithms) {
            try {
                return decoding.by(KeyFactory.getInstance(algorithm));
            } catch (InvalidKeySpecException | NoSuchAlgorithmException other) {
                failure.addSuppressed(other);
            }
        }
        throw failure;
    }
}
