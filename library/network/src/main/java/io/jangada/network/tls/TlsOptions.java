// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.nio.file.Path;
import java.util.List;

/**
 * Further TLS options, besides the trusted certificates. Immutable; start from {@link #DEFAULT}.
 *
 * @param versions the protocol versions by their JDK names, {@code TLSv1.3} and
 *     {@code TLSv1.2}; at least one
 * @param cipherSuites the cipher suites for TLS 1.2 by their JDK names; those that the TLS
 *     library lacks are ignored. Empty for the library's defaults. Those of TLS 1.3 cannot be
 *     chosen, as in Go
 * @param applicationProtocols the ALPN protocols for accepted connections, the preferred one
 *     first; empty to disable ALPN. Outgoing connections offer only {@code h2}, if it is in the
 *     list
 * @param revocationFiles certificate revocation lists, DER or PEM. As in etcd, only a
 *     certificate's serial number counts, and a list is valid regardless of its signature and date
 * @param dialerKeys the first one is the certificate for outgoing connections; empty for the
 *     same one as for accepted connections
 * @param sourceAddress whether an accepted certificate with host names or addresses must fit
 *     the connection's source address
 */
public record TlsOptions(List<String> versions, List<String> cipherSuites,
        List<String> applicationProtocols, List<Path> revocationFiles, List<KeyFiles> dialerKeys,
        SourceAddress sourceAddress) {

    /** Whether to compare a connection's source address with its certificate. */
    public enum SourceAddress {
        /** A certificate may come from any address. */
        ANY,
        /**
         * If a certificate has subject alternative names, they must include the source address, a
         * name that resolves to it, or a name to which it resolves (etcd: checkCertSAN). Names are
         * looked up outside of the event loops.
         */
        NAMED
    }

    /** TLS 1.3 and 1.2, with the default ciphers and without revocations. */
    public static final TlsOptions DEFAULT = new TlsOptions(List.of("TLSv1.3", "TLSv1.2"),
            List.of(), List.of(), List.of(), List.of(), SourceAddress.ANY);

    /**
     * Copies the lists.
     *
     * @throws IllegalArgumentException if there is no version
     */
    public TlsOptions {
        versions = List.copyOf(versions);
        cipherSuites = List.copyOf(cipherSuites);
        applicationProtocols = List.copyOf(applicationProtocols);
        revocationFiles = List.copyOf(revocationFiles);
        dialerKeys = List.copyOf(dialerKeys);
        if (versions.isEmpty()) {
            throw new IllegalArgumentException("at least one TLS version must be enabled");
        }
    }

    /** These options with other versions and cipher suites. */
    public TlsOptions withProtocol(List<String> newVersions, List<String> newCipherSuites) {
        return new TlsOptions(newVersions, newCipherSuites, applicationProtocols, revocationFiles,
                dialerKeys, sourceAddress);
    }

    /** These options with other application protocols. */
    public TlsOptions withApplicationProtocols(List<String> value) {
        return new TlsOptions(versions, cipherSuites, value, revocationFiles, dialerKeys,
                sourceAddress);
    }

    /** These options with other revocation lists. */
    public TlsOptions withRevocationFiles(List<Path> value) {
        return new TlsOptions(versions, cipherSuites, applicationProtocols, value, dialerKeys,
                sourceAddress);
    }

    /**
     * These options with another certificate for outgoing connections; empty for the same one as
     * for accepted connections.
     */
    public TlsOptions withDialerKeys(List<KeyFiles> value) {
        return new TlsOptions(versions, cipherSuites, applicationProtocols, revocationFiles, value,
                sourceAddress);
    }

    /** These options with another {@link #sourceAddress}. */
    public TlsOptions withSourceAddress(SourceAddress value) {
        return new TlsOptions(versions, cipherSuites, applicationProtocols, revocationFiles,
                dialerKeys, value);
    }
}
