// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.nio.file.Path;
import java.util.List;

/**
 * The TLS configuration for connections in both directions, with TLS 1.2 or 1.3. A peer is the
 * other end: a member, or a client on a client port. Immutable.
 *
 * <p>The certificate serves both ends of connections. If it has an extended key usage, this must
 * include server and client authentication. The certificate must also have the host names or
 * addresses by which peers connect to this member.
 *
 * @param certificateFile this member's certificate and the chain up to its authority, PEM
 * @param keyFile its private key, PEM, not encrypted: PKCS#8, PKCS#1 or SEC1
 * @param trust the certificates to accept
 * @param allowedCommonNames if not empty, a peer's certificate must have one of these common
 *     names (etcd: --peer-cert-allowed-cn)
 * @param allowedHostnames if not empty, a peer's certificate must be valid for one of these
 *     host names or addresses (etcd: --peer-cert-allowed-hostname)
 * @param options versions, ciphers, revocations and similar options
 */
public record PeerTls(Path certificateFile, Path keyFile, PeerTrust trust,
        List<String> allowedCommonNames, List<String> allowedHostnames, TlsOptions options) {

    /**
     * Copies the lists.
     *
     * @throws IllegalArgumentException if there are allowed names, but peers need no
     *     certificate
     */
    public PeerTls {
        allowedCommonNames = List.copyOf(allowedCommonNames);
        allowedHostnames = List.copyOf(allowedHostnames);
        boolean rules = !allowedCommonNames.isEmpty() || !allowedHostnames.isEmpty();
        if (rules && !trust.provesDialers()) {
            throw new IllegalArgumentException(
                    "allowed common names and host names require mutual TLS, but trust is "
                            + trust);
        }
    }

    /** Uses {@link TlsOptions#DEFAULT}. */
    public PeerTls(Path certificateFile, Path keyFile, PeerTrust trust,
            List<String> allowedCommonNames, List<String> allowedHostnames) {
        this(certificateFile, keyFile, trust, allowedCommonNames, allowedHostnames,
                TlsOptions.DEFAULT);
    }

    /**
     * Mutual TLS: each end needs a certificate from the authority in {@code trustedCaFile}, with
     * any name.
     */
    public static PeerTls mutual(Path certificateFile, Path keyFile, Path trustedCaFile) {
        return new PeerTls(certificateFile, keyFile, new PeerTrust.Mutual(trustedCaFile),
                List.of(), List.of());
    }

    /** This configuration, for peers whose certificates have one of these common names. */
    public PeerTls withAllowedCommonNames(List<String> value) {
        return new PeerTls(certificateFile, keyFile, trust, value, allowedHostnames, options);
    }

    /** This configuration, for peers whose certificates are valid for one of these host names. */
    public PeerTls withAllowedHostnames(List<String> value) {
        return new PeerTls(certificateFile, keyFile, trust, allowedCommonNames, value, options);
    }

    /** This configuration with the options {@code value}. */
    public PeerTls withOptions(TlsOptions value) {
        return new PeerTls(certificateFile, keyFile, trust, allowedCommonNames, allowedHostnames,
                value);
    }
}
