// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import static io.jangada.network.tls.PathRules.name;

import io.jangada.network.pem.internal.Der;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Checks the limits in an authority's own certificate: for which names it may sign, and how many authorities may be below it. The JDK
 * ignores both for a trusted authority, but Go checks them (crypto/x509: isValid). Pure functions.
 */
final class AuthorityLimits {
    private static final String NAME_CONSTRAINTS = "2.5.29.30";
    private static final String POLICY_MAPPINGS = "2.5.29.33";
    private static final String POLICY_CONSTRAINTS = "2.5.29.36";

    private AuthorityLimits() {}

    /** Throws if the certificates {@code below} violate a limit of {@code authority}, which is either trusted or an intermediate one. */
    static void check(X509Certificate authority, List<X509Certificate> below, boolean isTrusted)
            throws CertificateException {
        int between = below.size() - 1;
        // Below 0 if the certificate's format is too old for this field.
        int betweenMax = authority.getBasicConstraints();
        if (betweenMax >= 0 && between > betweenMax) {
            throw new CertificateException(name(authority) + " allows at most " + betweenMax
                    + " intermediate CAs below it, but the chain has " + between);
        }
        if (isTrusted) {
            requireCheckable(authority);
        }
        if (!has(authority, NAME_CONSTRAINTS)) {
            return;
        }
        if (hasBouncyCastle()) {
            AllowedNames.check(authority, below);
        } else if (!canJdkCheckNames(authority, below)) {
            throw needsBouncyCastle(authority);
        }
    }

    /** Whether the JDK can read the name constraints of {@code authority}, and the names {@code below}. If not, it ignores them. */
    static boolean canJdkCheckNames(X509Certificate authority, List<X509Certificate> below) {
        try {
            new X509CertSelector().setNameConstraints(
                    Der.parse(authority.getExtensionValue(NAME_CONSTRAINTS)).contents());
            for (X509Certificate one : below) {
                if (has(one, AlternativeNames.EXTENSION)
                        && one.getSubjectAlternativeNames() == null) {
                    return false;
                }
            }
            return true;
        } catch (IOException | CertificateParsingException _) {
            return false;
        }
    }

    /** Whether {@code certificate} has limits on policies. Only the JDK can check them, in a whole path. */
    static boolean limitsPolicies(X509Certificate certificate) {
        return has(certificate, POLICY_CONSTRAINTS) || has(certificate, POLICY_MAPPINGS);
    }

    /** Whether {@code intermediate} has name constraints that only the JDK can check, in a whole path. */
    static boolean hasUncheckedNames(X509Certificate intermediate) throws CertificateException {
        return has(intermediate, NAME_CONSTRAINTS)
                && (!hasBouncyCastle() || AllowedNames.limitsOtherKinds(intermediate));
    }

    /** Throws if the trusted {@code authority} has limits that need a library that is missing. */
    static void requireCheckable(X509Certificate authority) throws CertificateException {
        if (has(authority, NAME_CONSTRAINTS) && !hasBouncyCastle()) {
            throw needsBouncyCastle(authority);
        }
    }

    private static CertificateException needsBouncyCastle(X509Certificate authority) {
        return new CertificateException(name(authority) + " has name constraints. To check them,"
                + " add the dependency org.bouncycastle:bcpkix-jdk18on; on the module path,"
                + " also add \"requires org.bouncycastle.pkix\"");
    }

    private static boolean has(X509Certificate certificate, String extension) {
        return certificate.getExtensionValue(extension) != null;
    }

    static boolean hasBouncyCastle() {
        try {
            Class.forName("org.bouncycastle.cert.jcajce.JcaX509CertificateHolder");
            return true;
        } catch (ClassNotFoundException _) {
            return false;
        }
    }
}
