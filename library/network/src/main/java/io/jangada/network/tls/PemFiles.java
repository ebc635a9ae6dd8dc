// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import io.jangada.network.files.internal.Denial;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CRLException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/** Reads certificates and keys from PEM files. Pure functions over the file system; they block. */
final class PemFiles {
    private static final long FILE_BYTES_MAX = 1 << 20;
    private static final String X509 = "X.509";

    private PemFiles() {}

    /**
     * The certificates in {@code file}, in their order; at least one. Other content of the file is
     * ignored.
     */
    static List<X509Certificate> certificates(Path file) throws TlsFileException {
        byte[] bytes = read(file);
        List<X509Certificate> certificates;
        try {
            certificates = certificates(bytes);
        } catch (IOException | CertificateException | RuntimeException e) {
            throw new TlsFileException(file, "not a certificate: " + e.getMessage(), e);
        }
        if (certificates.isEmpty()) {
            throw new TlsFileException(file, "no certificate in it");
        }
        return certificates;
    }

    /** As {@link #certificates(Path)}, for authorities whose limits this process can check. */
    static List<X509Certificate> authorities(Path file) throws TlsFileException {
        List<X509Certificate> authorities = certificates(file);
        try {
            for (X509Certificate one : authorities) {
                AuthorityLimits.requireCheckable(one);
            }
        } catch (CertificateException e) {
            throw new TlsFileException(file, String.valueOf(e.getMessage()), e);
        }
        return authorities;
    }

    /** The DER encodings of the certificates in {@code file}; empty if it is unreadable. */
    static List<ByteBuffer> encoded(Path file) {
        List<ByteBuffer> certificates = new ArrayList<>();
        try {
            for (PemBlock block : PemBlock.allOf(read(file))) {
                if (block.type().equals(PemBlock.CERTIFICATE)) {
                    certificates.add(ByteBuffer.wrap(block.content()));
                }
            }
        } catch (IOException noPem) {
            return certificates;
        }
        return certificates;
    }

    private static List<X509Certificate> certificates(byte[] bytes)
            throws IOException, CertificateException {
        List<X509Certificate> certificates = new ArrayList<>();
        if (!new String(bytes, StandardCharsets.ISO_8859_1).contains(PemBlock.BEGIN)) {
            for (Certificate one : CertificateFactory.getInstance(X509)
                    .generateCertificates(new ByteArrayInputStream(bytes))) {
                // The file has DER certificates or none.
                certificates.add((X509Certificate) one);
            }
            return List.copyOf(certificates);
        }
        for (PemBlock block : PemBlock.allOf(bytes)) {
            if (block.type().equals(PemBlock.CERTIFICATE)) {
                certificates.add(certificate(block.content()));
            }
        }
        return List.copyOf(certificates);
    }

    static X509Certificate certificate(byte[] der) throws CertificateException {
        return (X509Certificate) CertificateFactory.getInstance(X509)
                .generateCertificate(new ByteArrayInputStream(der));
    }

    /** The certificate revocation lists in {@code file}, PEM or DER; at least one. */
    static List<X509CRL> revocations(Path file) throws TlsFileException {
        byte[] bytes = read(file);
        var lists = new ArrayList<X509CRL>();
        try {
            CertificateFactory.getInstance(X509).generateCRLs(new ByteArrayInputStream(bytes))
                    .forEach(one -> lists.add((X509CRL) one));
        } catch (CertificateException | CRLException e) {
            throw new TlsFileException(file, "not a list of revoked certificates: "
                    + e.getMessage(), e);
        }
        if (lists.isEmpty()) {
            throw new TlsFileException(file, "no list of revoked certificates in it");
        }
        return List.copyOf(lists);
    }

    /** The first private key in {@code file}. */
    static PrivateKey key(Path file) throws TlsFileException {
        // The same file may also have curve parameters or a certificate.
        PemBlock block = PemBlock.allOf(read(file)).stream()
                .filter(one -> one.type().endsWith(PemBlock.PRIVATE_KEY)).findFirst()
                .orElseThrow(() -> new TlsFileException(file, "no private key in it"));
        if (block.isEncrypted()) {
            throw new TlsFileException(file,
                    "the key is encrypted, and nobody is there to ask for a password");
        }
        try {
            return PrivateKeys.of(block);
        } catch (IOException | RuntimeException e) {
            // The JDK throws unchecked exceptions for some malformed keys.
            throw new TlsFileException(file, "not a private key: " + e.getMessage(), e);
        }
    }

    private static byte[] read(Path file) throws TlsFileException {
        try {
            long bytes = Files.size(file);
            if (bytes > FILE_BYTES_MAX) {
                throw new TlsFileException(file, bytes + " bytes, which is too large");
            }
            return Files.readAllBytes(file);
        } catch (TlsFileException e) {
            throw e;
        } catch (NoSuchFileException e) {
            throw new TlsFileException(file, "no such file", e);
        } catch (AccessDeniedException e) {
            throw new TlsFileException(file, Denial.reason(file, List.of()), e);
        } catch (IOException e) {
            throw new TlsFileException(file, "cannot be read: " + e.getMessage(), e);
        }
    }
}
