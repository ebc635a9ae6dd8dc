// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.io.IOException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/** The rules for the names in certificates. Immutable; for any thread. */
public final class CertificateNames {
    /** Allows every name. */
    static final CertificateNames ANY = new CertificateNames(List.of(), List.of());

    private final List<String> commonNames;
    private final List<String> hostnames;

    /** The rules of {@code tls}. */
    CertificateNames(PeerTls tls) {
        this(tls.allowedCommonNames(), tls.allowedHostnames());
    }

    CertificateNames(List<String> commonNames, List<String> hostnames) {
        this.commonNames = commonNames;
        this.hostnames = hostnames;
    }

    /** Throws if {@code certificate} has no allowed name. */
    void check(X509Certificate certificate) throws CertificateException {
        String commonName = commonName(certificate).orElse("");
        if (!commonNames.isEmpty() && !commonNames.contains(commonName)) {
            throw new CertificateException("the common name \"" + commonName
                    + "\" is not allowed");
        }
        if (!hostnames.isEmpty()
                && hostnames.stream().noneMatch(AlternativeNames.of(certificate)::include)) {
            throw new CertificateException(
                    "the certificate of " + certificate.getSubjectX500Principal()
                            + " is not valid for any of the allowed host names (in etcd's words:"
                            + " client certificate authentication failed)");
        }
    }

    /**
     * The common name of the subject. If there are several, this is the last one in the certificate, as in Go. The result is empty if there
     * is none, or if the last one is not valid text.
     */
    public static Optional<String> commonName(X509Certificate certificate) {
        try {
            return Subject.of(certificate.getEncoded()).commonName();
        } catch (IOException | CertificateEncodingException _) {
            return Optional.empty();
        }
    }

    /**
     * Throws if {@code certificate} is not valid for {@code host}, to which this member has
     * connected. The common name does not count.
     */
    static void requireFor(String host, X509Certificate certificate) throws CertificateException {
        AlternativeNames names = AlternativeNames.of(certificate);
        if (!names.include(host)) {
            throw new CertificateException(PathRules.name(certificate) + " is not valid for " + host
                    + (names.isEmpty() ? ": it has no alternative names" : ", only for " + names));
        }
    }
}
