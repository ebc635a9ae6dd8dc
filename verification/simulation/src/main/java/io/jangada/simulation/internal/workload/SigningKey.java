// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The key for JWTs, which is the same in every run. Servers read it from a real file, which exists until {@link #close}. */
public final class SigningKey implements AutoCloseable {
    private final @Nullable Path file;

    /** The search for primes takes long, so all runs share it. The JVM initializes this class on first use. */
    private static final class Rsa {
        static final String PEM = pem("RSA", 2048);
    }

    /** Writes the file, unless {@code setup} has simple tokens. */
    public SigningKey(Setup setup) {
        try {
            file = switch (setup.signMethod()) {
                case Setup.SIMPLE_TOKENS -> null;
                case "HS256" -> write("the secret of a simulation");
                case "RS256" -> write(Rsa.PEM);
                // Its signatures are random, but a run depends only on their length, which is fixed.
                case "ES256" -> write(pem("EC", 256));
                case "EdDSA" -> write(pem("Ed25519", 255));
                default -> throw new IllegalArgumentException("no key for " + setup.signMethod());
            };
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static String pem(String algorithm, int bits) {
        try {
            SecureRandom seeded = SecureRandom.getInstance("SHA1PRNG");
            seeded.setSeed(1); // Before the first use, this replaces all entropy.
            KeyPairGenerator keys = KeyPairGenerator.getInstance(algorithm);
            keys.initialize(bits, seeded);
            byte[] key = keys.generateKeyPair().getPrivate().getEncoded();
            return "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key)
                    + "\n-----END PRIVATE KEY-----\n";
        } catch (GeneralSecurityException failed) {
            throw new IllegalStateException(failed);
        }
    }

    private static Path write(String text) throws IOException {
        return Files.writeString(Files.createTempFile("jangada-simulation", ".key"), text);
    }

    Optional<Path> file() {
        return Optional.ofNullable(file);
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                Files.delete(file);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
