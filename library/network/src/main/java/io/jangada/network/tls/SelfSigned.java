// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import io.jangada.network.pem.internal.PemBlock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

/**
 * Creates a self-signed certificate for a member, for clusters without an authority. As with etcd's
 * --peer-auto-tls, connections are encrypted, but peers cannot verify each other
 * ({@link PeerTrust.Anyone}).
 */
public final class SelfSigned {
    /** The default of etcd's --self-signed-cert-validity. */
    public static final Duration VALIDITY = Duration.ofDays(365);
    private static final Duration CLOCKS_APART = Duration.ofHours(1);

    private SelfSigned() {}

    /**
     * The TLS configuration with the certificate {@code directory/cert.pem} and the key
     * {@code directory/key.pem}. If they do not exist or have expired, this creates them, with an
     * elliptic-curve key on P-256. Only the owner can read the key. Blocks.
     *
     * @param hosts the names and addresses in the certificate; no peer checks them
     * @param clock provides the start of the certificate's validity, which lasts for
     *     {@link #VALIDITY}
     * @throws TlsFileException if the existing files are not a certificate and its key
     * @throws IOException if the files cannot be written
     */
    public static PeerTls in(Path directory, List<String> hosts, InstantSource clock)
            throws IOException {
        return in(directory, hosts, VALIDITY, clock);
    }

    /** Like the other {@code in}, but a new certificate is valid for {@code validity}. */
    public static PeerTls in(Path directory, List<String> hosts, Duration validity,
            InstantSource clock) throws IOException {
        var tls = new PeerTls(directory.resolve("cert.pem"), directory.resolve("key.pem"),
                new PeerTrust.Anyone(), List.of(), List.of());
        if (!Files.exists(tls.certificateFile()) || !Files.exists(tls.keyFile())
                || hasExpired(TlsMaterial.load(tls), clock.instant())) {
            Files.createDirectories(directory);
            make(tls, hosts, clock.instant(), validity);
        }
        return tls;
    }

    private static boolean hasExpired(TlsMaterial material, Instant now) {
        X509Certificate certificate = material.certificate();
        return certificate.getNotAfter().toInstant().isBefore(now);
    }

    private static void make(PeerTls tls, List<String> hosts, Instant now, Duration validity)
            throws IOException {
        try {
            var random = new SecureRandom();
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"), random);
            KeyPair pair = generator.generateKeyPair();
            byte[] certificate = SelfSignedCertificate.of(pair, hosts, now.minus(CLOCKS_APART),
                    now.plus(validity));
            // The certificate is written last: if it is missing, the next call creates both files
            // again.
            Files.deleteIfExists(tls.certificateFile());
            write(tls.keyFile(),
                    PemBlock.text(PemBlock.PRIVATE_KEY, pair.getPrivate().getEncoded()));
            write(tls.certificateFile(), PemBlock.text(PemBlock.CERTIFICATE, certificate));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot create a self-signed certificate: " + e.getMessage(), e);
        }
    }

    /**
     * Writes the file atomically, so that nobody reads an incomplete file, and other users can
     * never read a key.
     */
    private static void write(Path file, String text) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        Files.deleteIfExists(temporary);
        boolean posix = file.getFileSystem().supportedFileAttributeViews().contains("posix");
        if (posix) {
            Files.createFile(temporary, PosixFilePermissions
                    .asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } else {
            Files.createFile(temporary);
        }
        Files.write(temporary, text.getBytes(StandardCharsets.US_ASCII),
                StandardOpenOption.WRITE);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }
}
