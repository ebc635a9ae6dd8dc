// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;

/**
 * A certificate on which a member's connections depend: one that it shows, or an authority that it trusts. Immutable.
 *
 * @param file where the member has read it
 * @param isTrusted whether it is a trusted authority. Otherwise it is the member's own certificate, or in the chain above it
 * @param subject its distinguished name (RFC 2253)
 * @param issuer the distinguished name of the authority that has signed it
 * @param notBefore the first moment at which it is valid
 * @param notAfter the last moment at which it is valid
 */
public record KnownCertificate(Path file, boolean isTrusted, String subject, String issuer,
        Instant notBefore, Instant notAfter) {

    static KnownCertificate of(Path file, boolean isTrusted, X509Certificate certificate) {
        return new KnownCertificate(file, isTrusted,
                certificate.getSubjectX500Principal().getName(),
                certificate.getIssuerX500Principal().getName(),
                certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant());
    }
}
