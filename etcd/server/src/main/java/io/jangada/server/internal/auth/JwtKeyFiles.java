// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import io.jangada.network.pem.internal.KeyDecoder;
import io.jangada.network.pem.internal.PemBlock;
import io.jangada.network.pem.internal.PemFile;
import io.jangada.server.config.ConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.util.Optional;
import java.util.function.Predicate;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.params.RSAPrivateCrtKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;

/** Chooses the keys for JSON web tokens from PEM files. If a file has several keys, the last one counts. Thread-safe; the methods block. */
final class JwtKeyFiles {

    private JwtKeyFiles() {}

    /**
     * The key that signs tokens.
     *
     * @throws ConfigException if the file has no usable private key; the message begins with {@code flag}
     */
    static PrivateKey privateKey(String flag, Path file) throws ConfigException {
        try {
            PrivateKey key = KeyDecoder.privateKey(last(file, PemBlock::isPrivateKey)
                    .orElseThrow(() -> new ConfigException(flag + file + " has no private key")));
            var _ = publicHalf(key); // Refuses the kinds of key that cannot sign tokens.
            return key;
        } catch (IOException | RuntimeException unusable) {
            throw cannotRead(flag, file, unusable);
        }
    }

    /**
     * The key that verifies tokens: a public key, the key of a certificate, or the public half of a private key.
     *
     * @throws ConfigException if the file has no usable key; the message begins with {@code flag}
     */
    static PublicKey publicKey(String flag, Path file) throws ConfigException {
        try {
            PemBlock block = last(file, one -> one.isPrivateKey() || KeyDecoder.hasPublicKey(one))
                    .orElseThrow(() -> new ConfigException(flag + file + " has no public key"));
            return block.isPrivateKey()
                    ? publicHalf(KeyDecoder.privateKey(block))
                    : KeyDecoder.publicKey(block);
        } catch (IOException | RuntimeException unusable) {
            // BouncyCastle throws unchecked exceptions for some malformed keys.
            throw cannotRead(flag, file, unusable);
        }
    }

    /** The last wanted block that is not encrypted. If all are encrypted, one of those, so that the error can say so. */
    private static Optional<PemBlock> last(Path file, Predicate<PemBlock> wanted)
            throws IOException {
        return PemFile.read(file).blocks().stream().filter(wanted)
                .reduce((earlier, later) -> later.isEncrypted() ? earlier : later);
    }

    /* The JDK has no method that computes the public half of an elliptic-curve key. */
    private static PublicKey publicHalf(PrivateKey key) throws IOException {
        AsymmetricKeyParameter half = switch (PrivateKeyFactory.createKey(key.getEncoded())) {
            case RSAPrivateCrtKeyParameters rsa ->
                new RSAKeyParameters(false, rsa.getModulus(), rsa.getPublicExponent());
            case ECPrivateKeyParameters curve -> new ECPublicKeyParameters(
                    new FixedPointCombMultiplier().multiply(curve.getParameters().getG(),
                            curve.getD()),
                    curve.getParameters());
            case Ed25519PrivateKeyParameters edwards -> edwards.generatePublicKey();
            default -> throw new IOException("the private key must be an RSA, EC or Ed25519 key");
        };
        return new JcaPEMKeyConverter()
                .getPublicKey(SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(half));
    }

    private static ConfigException cannotRead(String flag, Path file, Exception cause) {
        return new ConfigException(flag + "cannot read " + file + ": " + cause.getMessage());
    }
}
