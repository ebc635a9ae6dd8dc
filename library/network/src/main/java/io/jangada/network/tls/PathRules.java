// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Go's rules for one certification path, from the shown certificate to the trusted authority (crypto/x509: isValid). Immutable.
 *
 * <p>The JDK's validator checks algorithms, key sizes and critical extensions. It gets one link at a time, because in a whole path it would
 * take a user's common name for a host name, and apply the name constraints to it. {@link AuthorityLimits} checks what spans several links.
 * If it cannot, the JDK gets the whole path after all, so no constraint is skipped.
 */
record PathRules(TrustedPaths.Role role, Instant now) {
    /** The first certificate version that tells whether a certificate belongs to an authority. */
    private static final int WITH_EXTENSIONS = 3;
    private static final String KEY_USAGE = "2.5.29.15";
    /** The position of keyCertSign in the bits of a key usage. */
    private static final int SIGNS_CERTIFICATES = 5;

    /** Whether each certificate of {@code path} is signed by the next. It begins at the trusted end, where a forgery fails at once. */
    static boolean isSigned(List<X509Certificate> path) {
        try {
            for (int i = path.size() - 1; i > 0; i--) {
                path.get(i - 1).verify(path.get(i).getPublicKey());
            }
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /** Throws if an issuer in {@code path} may not vouch for the certificates before it. */
    void check(List<X509Certificate> path) throws CertificateException {
        int last = path.size() - 1;
        boolean needsWholePath = false;
        for (int i = 1; i <= last; i++) {
            X509Certificate issuer = path.get(i);
            requireInDate(issuer, now);
            role.requireAllowed(issuer);
            requireAuthority(issuer, i == last);
            requireSafeSignature(path.get(i - 1));
            validate(path.subList(i - 1, i), issuer);
            AuthorityLimits.check(issuer, path.subList(0, i), i == last);
            needsWholePath |= AuthorityLimits.limitsPolicies(path.get(i - 1))
                    || (i < last && AuthorityLimits.hasUncheckedNames(issuer));
        }
        if (needsWholePath) {
            validate(path.subList(0, last), path.getLast());
        }
    }

    /* A member's own certificate may be trusted, but not the certificates that its owner signs (Go: CheckSignatureFrom). */
    private static void requireAuthority(X509Certificate issuer, boolean isTrusted)
            throws CertificateException {
        boolean[] usage = issuer.getKeyUsage();
        boolean isAuthority = issuer.getBasicConstraints() >= 0
                || (isTrusted && issuer.getVersion() < WITH_EXTENSIONS);
        // The JDK also returns null for a malformed extension.
        boolean maySign = usage == null
                ? issuer.getExtensionValue(KEY_USAGE) == null
                : usage[SIGNS_CERTIFICATES];
        if (!isAuthority || !maySign) {
            throw new CertificateException(name(issuer)
                    + " may not sign certificates, according to its basic constraints or its key usage");
        }
    }

    /* An anchor without a certificate keeps the JDK from comparing key identifiers and serial numbers, which change if a CA is renewed. */
    private void validate(List<X509Certificate> links, X509Certificate issuer)
            throws CertificateException {
        try {
            PKIXParameters parameters = new PKIXParameters(Set
                    .of(new TrustAnchor(issuer.getSubjectX500Principal(), issuer.getPublicKey(),
                            null)));
            parameters.setRevocationEnabled(false);
            parameters.setPolicyQualifiersRejected(false);
            parameters.setDate(Date.from(now));
            parameters.addCertPathChecker(new IgnoredExtensions());
            CertPathValidator.getInstance("PKIX").validate(
                    CertificateFactory.getInstance("X.509").generateCertPath(links), parameters);
        } catch (GeneralSecurityException | UnsupportedOperationException invalid) {
            throw new CertificateException("the JDK refuses the path from " + name(links.getFirst())
                    + " to " + name(issuer) + ": " + invalid.getMessage(), invalid);
        }
    }

    static void requireInDate(X509Certificate certificate, Instant now)
            throws CertificateException {
        if (now.isAfter(certificate.getNotAfter().toInstant())) {
            throw because(new CertificateExpiredException(
                    name(certificate) + " expired at " + certificate.getNotAfter().toInstant()),
                    BasicReason.EXPIRED);
        }
        if (now.isBefore(certificate.getNotBefore().toInstant())) {
            throw because(new CertificateNotYetValidException(name(certificate)
                    + " is not valid before " + certificate.getNotBefore().toInstant()),
                    BasicReason.NOT_YET_VALID);
        }
    }

    /* The JDK uses the cause to choose the alert for the other end. */
    private static CertificateException because(CertificateException refused, BasicReason reason) {
        refused.initCause(
                new CertPathValidatorException(refused.getMessage(), null, null, -1, reason));
        return refused;
    }

    static void requireSafeSignature(X509Certificate certificate)
            throws CertificateException {
        String algorithm = certificate.getSigAlgName().toUpperCase(Locale.ROOT);
        if (algorithm.startsWith("SHA1") || algorithm.startsWith("MD")) {
            throw new CertificateException(name(certificate)
                    + " is signed by an insecure algorithm, " + certificate.getSigAlgName()
                    + "; reissue the certificate with SHA-256 or stronger");
        }
    }

    static String name(X509Certificate certificate) {
        return "the certificate of " + certificate.getSubjectX500Principal();
    }
}
