// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import io.jangada.network.pem.internal.KeyDecoder;
import io.jangada.network.pem.internal.PemBlock;
import io.jangada.network.pem.internal.PemFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/** Takes the certificates, keys and revocation lists for TLS from their files. Thread-safe; reading a file blocks. */
final class TlsFiles {
    private static final System.Logger LOG = System.getLogger(TlsFiles.class.getName());
    private static final String X509 = "X.509";
    private static final String CRL = "X509 CRL";

    private TlsFiles() {}

    /**
     * The chain in {@code file}, in its order; at least one certificate. It skips a certificate that the JDK cannot read, unless the chain
     * needs it. Other content of the file is ignored.
     */
    static List<X509Certificate> certificates(Path file) throws TlsFileException {
        Parsed parsed = parse(file);
        for (Unreadable one : parsed.unreadable()) {
            if (one.isFirst()
                    || parsed.certificates().stream().anyMatch(one.subject()::isIssuerOf)) {
                throw one.error();
            }
        }
        return parsed.skippingUnreadable();
    }

    private record Parsed(List<X509Certificate> certificates, List<Unreadable> unreadable) {
        List<X509Certificate> skippingUnreadable() {
            for (Unreadable one : unreadable) {
                LOG.log(System.Logger.Level.ERROR,
                        "a part of a file for TLS is ignored: " + one.error().getMessage());
            }
            return certificates;
        }
    }

    /** A block that has the structure of a certificate, but that the JDK refuses to read. Go reads many of these. */
    private record Unreadable(Subject subject, boolean isFirst, TlsFileException error) {}

    private static Parsed parse(Path file) throws TlsFileException {
        PemFile content = read(file);
        Parsed parsed;
        try {
            parsed = content.isPem() ? parsePem(file, content) : parseDer(content);
        } catch (IOException | CertificateException | RuntimeException e) {
            throw new TlsFileException(file, "not a certificate: " + TlsFailure.explained(e), e);
        }
        if (parsed.certificates().isEmpty()) {
            throw parsed.unreadable().isEmpty()
                    ? new TlsFileException(file, "the file contains no certificate")
                    : parsed.unreadable().getFirst().error();
        }
        logUnread(file, content.apparentCount("CERTIFICATE|PKCS7"),
                parsed.certificates().size() + parsed.unreadable().size(), PemBlock.CERTIFICATE);
        return parsed;
    }

    /* etcd skips such blocks too, so the file stays usable. */
    private static void logUnread(Path file, long apparentCount, int readCount, String type) {
        if (apparentCount > readCount) {
            LOG.log(System.Logger.Level.ERROR,
                    () -> "a part of a file for TLS is ignored: each block must be ASCII text between the lines"
                            + " -----BEGIN " + type + "----- and -----END " + type + "----- file=\""
                            + file + "\" blocks=" + apparentCount + " read=" + readCount);
        }
    }

    /**
     * The authorities in {@code file}; at least one. It skips those that the JDK cannot read, so that the others in a bundle stay usable. It
     * refuses an authority with limits that this process cannot check.
     */
    static List<X509Certificate> authorities(Path file) throws TlsFileException {
        List<X509Certificate> authorities = parse(file).skippingUnreadable();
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
        List<PemBlock> blocks;
        try {
            blocks = read(file).blocks().stream()
                    .filter(block -> block.type().equals(PemBlock.CERTIFICATE)).toList();
        } catch (TlsFileException _) {
            return certificates;
        }
        for (PemBlock block : blocks) {
            try {
                certificates.add(ByteBuffer.wrap(block.content()));
            } catch (IOException damaged) {
                LOG.log(System.Logger.Level.WARNING,
                        () -> "a corrupt certificate is ignored file=\"" + file + "\" reason=\""
                                + damaged.getMessage() + '"');
            }
        }
        return certificates;
    }

    /* The file has DER certificates or none. */
    private static Parsed parseDer(PemFile content) throws CertificateException {
        return new Parsed(
                CertificateFactory.getInstance(X509).generateCertificates(content.stream())
                        .stream().map(X509Certificate.class::cast).toList(),
                List.of());
    }

    private static Parsed parsePem(Path file, PemFile content) throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        List<Unreadable> unreadable = new ArrayList<>();
        for (PemBlock block : content.blocks()) {
            try {
                if (block.type().equals(PemBlock.CERTIFICATE)) {
                    certificates.add(certificate(block.content()));
                }
            } catch (CertificateException e) {
                // A corrupt block has no subject, and fails the whole file, as in etcd.
                unreadable.add(new Unreadable(Subject.of(block.content()), certificates.isEmpty(),
                        new TlsFileException(file, "the JDK cannot read certificate "
                                + (certificates.size() + unreadable.size() + 1) + ": "
                                + TlsFailure.explained(e), e)));
            }
        }
        return new Parsed(List.copyOf(certificates), unreadable);
    }

    static X509Certificate certificate(byte[] der) throws CertificateException {
        return (X509Certificate) CertificateFactory.getInstance(X509)
                .generateCertificate(new ByteArrayInputStream(der));
    }

    /** The certificate revocation lists in {@code file}, PEM or DER; at least one. */
    static List<X509CRL> revocations(Path file) throws TlsFileException {
        PemFile content = read(file);
        var lists = new ArrayList<X509CRL>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance(X509);
            for (PemBlock block : content.blocks()) {
                if (block.type().endsWith("CRL")) {
                    lists.add((X509CRL) factory
                            .generateCRL(new ByteArrayInputStream(block.content())));
                }
            }
            if (lists.isEmpty()) { // DER or PKCS #7.
                factory.generateCRLs(content.stream()).forEach(one -> lists.add((X509CRL) one));
            }
        } catch (IOException | CertificateException | CRLException e) {
            throw new TlsFileException(file,
                    "not a certificate revocation list (CRL): " + e.getMessage(), e);
        }
        if (lists.isEmpty()) {
            throw new TlsFileException(file,
                    "the file contains no certificate revocation list (CRL)");
        }
        logUnread(file, content.apparentCount("CRL|PKCS7"), lists.size(), CRL);
        return List.copyOf(lists);
    }

    /** The first private key in {@code file}. */
    static PrivateKey key(Path file) throws TlsFileException {
        // The same file may also have curve parameters or a certificate.
        PemBlock block = read(file).blocks().stream()
                .filter(PemBlock::isPrivateKey).findFirst()
                .orElseThrow(() -> new TlsFileException(file, "the file contains no private key"));
        try {
            return KeyDecoder.privateKey(block);
        } catch (IOException e) {
            throw new TlsFileException(file, String.valueOf(e.getMessage()), e);
        }
    }

    private static PemFile read(Path file) throws TlsFileException {
        try {
            return PemFile.read(file);
        } catch (IOException e) {
            throw new TlsFileException(file, String.valueOf(e.getMessage()), e);
        }
    }
}
