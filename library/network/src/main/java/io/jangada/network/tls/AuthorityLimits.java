// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.PKIXCertPathBuilderResult;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Checks the limits in a trusted authority's own certificate: for which names it may sign, and how
 * many authorities may be below it. The JDK ignores both, but Go checks them (crypto/x509:
 * isValid). Pure functions.
 */
final class AuthorityLimits {
    private static final String NAME_CONSTRAINTS = "2.5.29.30";

    private AuthorityLimits() {}

    /** Throws if the certification path violates a limit of its authority. */
    static void check(PKIXCertPathBuilderResult found) throws CertificateException {
        X509Certificate authority = found.getTrustAnchor().getTrustedCert();
        List<? extends Certificate> path = found.getCertPath().getCertificates();
        int between = path.size() - 1;
        // Below 0 if the certificate's format is too old for this field.
        int betweenMax = authority.getBasicConstraints();
        if (betweenMax >= 0 && between > betweenMax) {
            throw new CertificateException(name(authority) + " allows at most " + betweenMax
                    + " intermediate CAs below it, but the chain has " + between);
        }
        if (authority.getExtensionValue(NAME_CONSTRAINTS) != null) {
            requireCheckable(authority);
            AllowedNames.check(authority, path);
        }
    }

    /** Throws if {@code authority} has limits that need a library that is missing. */
    static void requireCheckable(X509Certificate authority) throws CertificateException {
        if (authority.getExtensionValue(NAME_CONSTRAINTS) == null) {
            return;
        }
        try {
            Class.forName("org.bouncycastle.cert.jcajce.JcaX509CertificateHolder");
        } catch (ClassNotFoundException missing) {
            throw new CertificateException(name(authority) + " has name constraints. To check them,"
                    + " add the dependency org.bouncycastle:bcpkix-jdk18on; on the module path,"
                    + " also add \"requires org.bouncycastle.pkix\"", missing);
        }
    }

    static String name(X509Certificate certificate) {
        return "the certificate of " + certificate.getSubjectX500Principal();
    }
}
