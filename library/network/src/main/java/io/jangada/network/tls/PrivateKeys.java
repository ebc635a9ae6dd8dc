// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;

/**
 * Decodes private keys. The JDK reads only PKCS#8 (RFC 5208), which has a key in PKCS#1 or SEC1
 * beside the name of its algorithm; so this adds that name to the older forms. Pure functions.
 */
final class PrivateKeys {
    private static final List<String> ALGORITHMS = List.of("EC", "RSA", "EdDSA", "RSASSA-PSS",
            "DSA");
    /** rsaEncryption, without parameters (RFC 8017, A.1). */
    private static final String RSA = "06092a864886f70d0101010500";
    /** id-ecPublicKey; the curve follows (RFC 5480, 2.1.1). */
    private static final String EC = "06072a8648ce3d0201";

    private PrivateKeys() {}

    /** The key in {@code block}, which is not encrypted. */
    static PrivateKey of(PemBlock block) throws IOException {
        byte[] content = block.content();
        return decode(switch (block.type()) {
            case PemBlock.PRIVATE_KEY -> content;
            case "RSA PRIVATE KEY" -> pkcs8(Der.sequence(HexFormat.of().parseHex(RSA)), content);
            // Field 0 is the curve (RFC 5915, 3).
            case "EC PRIVATE KEY" -> pkcs8(Der.sequence(HexFormat.of().parseHex(EC),
                    Der.field(content, Der.EXPLICIT)), content);
            default -> throw new IOException(
                    block.type() + " is none of PKCS#8, PKCS#1 and SEC1");
        });
    }

    private static byte[] pkcs8(byte[] algorithm, byte[] key) {
        return Der.sequence(Der.integer(BigInteger.ZERO), algorithm,
                Der.value(Der.OCTET_STRING, key));
    }

    private static PrivateKey decode(byte[] pkcs8) throws IOException {
        var failure = new IOException("it is damaged, or its algorithm is none of "
                + String.join(", ", ALGORITHMS));
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm)
                        .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            } catch (InvalidKeySpecException | NoSuchAlgorithmException other) {
                failure.addSuppressed(other);
            }
        }
        throw failure;
    }
}
