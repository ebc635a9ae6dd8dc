// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A member's own certificates, to find out before any connection whether the other end will accept them. Immutable. */
public final class OwnCertificates {
    private final PeerTls tls;
    private final TlsMaterial material;
    private final InstantSource clock;

    /**
     * Reads the files of {@code tls}. Blocks.
     *
     * @throws TlsFileException if a file is missing, unreadable or invalid, or a key does not belong to its certificate
     */
    public OwnCertificates(PeerTls tls, InstantSource clock) throws TlsFileException {
        this.tls = tls;
        this.material = TlsMaterial.load(tls);
        this.clock = clock;
    }

    /** The member's certificates with their chains, and the authorities in its file. */
    public List<KnownCertificate> certificates() {
        return material.known(tls);
    }

    /** When the first of the certificates expires. */
    public Instant expiry() {
        return Stream.of(material.acceptor(), material.dialer())
                .map(shown -> shown.chain().getFirst().getNotAfter().toInstant())
                .min(Comparator.naturalOrder()).orElseThrow();
    }

    /**
     * Checks the certificate as a client would that connects to one of {@code hosts}. The issuer is not checked, because the client's
     * authorities are unknown here.
     *
     * @throws CertificateException if the certificate is out of date, not for servers, or lacks one of the names
     */
    public void checkServes(List<String> hosts) throws CertificateException {
        X509Certificate shown = material.certificate();
        new TrustedPaths(List.of(shown), clock).check(chain(material.acceptor()),
                TrustedPaths.Role.SERVER);
        for (String host : hosts) {
            CertificateNames.requireFor(host, shown);
        }
    }

    /**
     * Checks the certificates for both directions, as a peer with the same authorities and rules
     * would.
     *
     * @throws CertificateException if such a peer would refuse a certificate
     */
    public void checkAsPeer() throws CertificateException {
        if (tls.trust() instanceof PeerTrust.Anyone) {
            return;
        }
        NamedTrustManager peer = NamedTrustManager.of(tls, material, clock);
        peer.check(chain(material.acceptor()), TrustedPaths.Role.SERVER);
        if (tls.trust().provesDialers()) {
            peer.check(chain(material.dialer()), TrustedPaths.Role.CLIENT);
        }
    }

    private static X509Certificate[] chain(TlsMaterial.Shown shown) {
        return shown.chain().toArray(X509Certificate[]::new);
    }
}
