// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;

/**
 * The content of the files of a {@link PeerTls}. Immutable.
 *
 * @param acceptor the certificate for accepted connections
 * @param dialer the certificate for outgoing connections
 * @param authorities the trusted authorities; empty if every certificate is accepted
 * @param revoked the revoked certificates
 */
record TlsMaterial(Shown acceptor, Shown dialer, List<X509Certificate> authorities,
        RevokedSerials revoked) {

    /**
     * The certificate of one end with its key. Immutable.
     *
     * @param chain the certificate and those above it
     */
    record Shown(PrivateKey key, List<X509Certificate> chain) {}

    /** Reads the files. Throws if a key does not belong to its certificate. Blocks. */
    static TlsMaterial load(PeerTls tls) throws TlsFileException {
        Shown acceptor = shown(new KeyFiles(tls.certificateFile(), tls.keyFile()));
        List<X509Certificate> authorities = switch (tls.trust()) {
            case PeerTrust.Mutual mutual -> TlsFiles.authorities(mutual.authorityFile());
            case PeerTrust.AcceptorOnly only -> TlsFiles.authorities(only.authorityFile());
            case PeerTrust.PublicAuthorities _ ->
                SystemAuthorities.all();
            case PeerTrust.Anyone _ -> List.of();
        };
        List<KeyFiles> dialer = tls.options().dialerKeys();
        return new TlsMaterial(acceptor, dialer.isEmpty() ? acceptor : shown(dialer.getFirst()),
                authorities, RevokedSerials.read(tls.options().revocationFiles()));
    }

    /** The chains, and then the authorities of the file. The operating system renews its own authorities, so they are left out. */
    List<KnownCertificate> known(PeerTls tls) {
        Stream<KnownCertificate> shown = Stream.concat(
                known(tls.certificateFile(), false, acceptor.chain()),
                tls.options().dialerKeys().stream().limit(1)
                        .flatMap(keys -> known(keys.certificateFile(), false, dialer.chain())));
        Stream<KnownCertificate> trusted = switch (tls.trust()) {
            case PeerTrust.Mutual mutual -> known(mutual.authorityFile(), true, authorities);
            case PeerTrust.AcceptorOnly only -> known(only.authorityFile(), true, authorities);
            case PeerTrust.PublicAuthorities _ -> Stream.empty();
            case PeerTrust.Anyone _ -> Stream.empty();
        };
        return Stream.concat(shown, trusted).distinct().toList();
    }

    private static Stream<KnownCertificate> known(Path file, boolean isTrusted,
            List<X509Certificate> certificates) {
        return certificates.stream().map(one -> KnownCertificate.of(file, isTrusted, one));
    }

    X509Certificate certificate() {
        return acceptor.chain().getFirst();
    }

    /** Reads the files. Throws if the key does not belong to the certificate. Blocks. */
    static Shown shown(KeyFiles files) throws TlsFileException {
        PrivateKey key = TlsFiles.key(files.keyFile());
        List<X509Certificate> chain = TlsFiles.certificates(files.certificateFile());
        requirePair(key, chain.getFirst(), files);
        return new Shown(key, chain);
    }

    /**
     * Signs with the key and verifies with the certificate. So this member notices an incomplete
     * replacement of the files itself, before its peers do.
     */
    private static void requirePair(PrivateKey key, X509Certificate certificate, KeyFiles files)
            throws TlsFileException {
        Path keyFile = files.keyFile();
        byte[] text = "a pair".getBytes(StandardCharsets.US_ASCII);
        try {
            Signature signature = Signature.getInstance(algorithm(key));
            signature.initSign(key);
            signature.update(text);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update(text);
            if (signature.verify(signed)) {
                return;
            }
        } catch (GeneralSecurityException e) {
            throw new TlsFileException(keyFile, "the private key does not match the certificate in "
                    + files.certificateFile() + ": " + e.getMessage(), e);
        }
        throw new TlsFileException(keyFile,
                "the private key does not match the certificate in " + files.certificateFile());
    }

    private static String algorithm(PrivateKey key) {
        return switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
    }
}
