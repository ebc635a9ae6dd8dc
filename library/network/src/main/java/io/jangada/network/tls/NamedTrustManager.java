// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Collection;
import javax.net.ssl.SSLEngine;

/**
 * Trusts certificates that lead to a trusted authority, have an allowed name and are not revoked.
 * If this member has connected to the other end, the certificate must also have the host name that
 * it used. Immutable; for any thread. Checking the source address of a connection blocks.
 */
final class NamedTrustManager extends EngineTrustManager {
    private final TrustedPaths paths;
    private final CertificateNames names;

    private final RevokedSerials revoked;
    private final TlsOptions.SourceAddress sourceAddress;

    private NamedTrustManager(TrustedPaths paths, CertificateNames names, RevokedSerials revoked,
            TlsOptions.SourceAddress sourceAddress) {
        this.paths = paths;
        this.names = names;
        this.revoked = revoked;
        this.sourceAddress = sourceAddress;
    }

    /** Uses the rules of {@code tls} and the content of its files. */
    static NamedTrustManager of(PeerTls tls, TlsMaterial material, InstantSource clock) {
        return new NamedTrustManager(new TrustedPaths(material.authorities(), clock),
                new CertificateNames(tls), material.revoked(), tls.options().sourceAddress());
    }

    /** For clients: a server's certificate needs the host name that the client has connected to. There is no list of allowed names. */
    static NamedTrustManager of(Collection<X509Certificate> authorities) {
        return new NamedTrustManager(new TrustedPaths(authorities, InstantSource.system()),
                CertificateNames.ANY, RevokedSerials.NONE, TlsOptions.SourceAddress.ANY);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        check(chain, TrustedPaths.Role.CLIENT);
        if (sourceAddress == TlsOptions.SourceAddress.NAMED && engine.getPeerHost() != null) {
            SourceNames.check(chain[0], engine.getPeerHost());
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        String dialed = dialedHost(engine);
        check(chain, TrustedPaths.Role.SERVER);
        CertificateNames.requireFor(dialed, chain[0]);
    }

    /** Checks all that does not depend on the connection. */
    void check(X509Certificate[] chain, TrustedPaths.Role role)
            throws CertificateException {
        paths.check(chain, role);
        revoked.check(chain);
        names.check(chain[0]);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return paths.authorities();
    }
}
