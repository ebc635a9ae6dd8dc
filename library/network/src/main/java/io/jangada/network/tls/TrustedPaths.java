// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXCertPathBuilderResult;
import java.security.cert.PKIXCertPathChecker;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether certificates lead to a trusted authority. The JDK builds the certification path.
 * The rules for its certificates are Go's, because etcd and its clients are written in Go
 * (crypto/x509: Certificate.Verify). In contrast to the JDK's trust managers, Go ignores the key
 * usage of the first certificate, accepts a trusted certificate without a path, and requires that
 * every certificate is in date, including the authority's. Immutable; for any thread.
 */
final class TrustedPaths {
    private static final String ANY_USE = "2.5.29.37.0";
    /**
     * The number of certificates to try for one path (Go: crypto/x509, maxChainSignatureChecks).
     */
    private static final int LOOKS_MAX = 100;
    /** The first certificate version that tells whether a certificate belongs to an authority. */
    private static final int WITH_EXTENSIONS = 3;
    /** The position of keyCertSign in the bits of a key usage. */
    private static final int SIGNS_CERTIFICATES = 5;

    private final Set<X509Certificate> authorities;
    private final InstantSource clock;

    /** The role of the end that presents a certificate. */
    enum Role {
        /** It has accepted the connection. */
        SERVER("servers", "1.3.6.1.5.5.7.3.1"),
        /** It has opened the connection. */
        CLIENT("clients", "1.3.6.1.5.5.7.3.2");

        private final String plural;
        private final String use;

        Role(String plural, String use) {
            this.plural = plural;
            this.use = use;
        }

        /** Whether the extended key usage allows this role. It also restricts authorities. */
        private boolean isAllowed(X509Certificate certificate) {
            try {
                List<String> uses = certificate.getExtendedKeyUsage();
                return uses == null || uses.contains(use) || uses.contains(ANY_USE);
            } catch (CertificateParsingException malformed) {
                return false;
            }
        }
    }

    TrustedPaths(Collection<X509Certificate> authorities, InstantSource clock) {
        this.authorities = Set.copyOf(authorities);
        this.clock = clock;
    }

    X509Certificate[] authorities() {
        return authorities.toArray(X509Certificate[]::new);
    }

    /**
     * Throws if the first certificate of {@code chain} is not trusted, with the reason. The others
     * may help to find a path.
     */
    void check(X509Certificate[] chain, Role role) throws CertificateException {
        Instant now = clock.instant();
        X509Certificate shown = chain[0];
        requireInDate(shown, now);
        requireUse(shown, role);
        if (authorities.contains(shown)) {
            if (shown.hasUnsupportedCriticalExtension()) {
                throw new CertificateException(
                        name(shown) + " has an unknown critical extension; reissue the"
                                + " certificate without that extension");
            }
            return;
        }
        requireSafeSignature(shown);
        Set<TrustAnchor> anchors = authorities.stream()
                .filter(one -> isInDate(one, now) && signs(one) && role.isAllowed(one))
                .map(one -> new TrustAnchor(one, null)).collect(Collectors.toSet());
        if (anchors.isEmpty()) {
            throw untrusted(chain, now, null);
        }
        AuthorityLimits.check(path(chain, anchors, role, now));
    }

    private PKIXCertPathBuilderResult path(X509Certificate[] chain, Set<TrustAnchor> anchors,
            Role role, Instant now) throws CertificateException {
        try {
            return (PKIXCertPathBuilderResult) CertPathBuilder.getInstance("PKIX")
                    .build(parameters(chain, anchors, role, now));
        } catch (GeneralSecurityException noPath) {
            throw untrusted(chain, now, noPath);
        }
    }

    private static PKIXBuilderParameters parameters(X509Certificate[] chain,
            Set<TrustAnchor> anchors, Role role, Instant now) throws GeneralSecurityException {
        X509CertSelector first = new X509CertSelector();
        first.setCertificate(chain[0]);
        PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, first);
        parameters.setRevocationEnabled(false);
        parameters.setMaxPathLength(-1);
        parameters.setDate(Date.from(now));
        parameters.addCertStore(CertStore.getInstance("Collection",
                new CollectionCertStoreParameters(List.of(chain))));
        parameters.addCertPathChecker(new Rules(role));
        return parameters;
    }

    private static void requireInDate(X509Certificate certificate, Instant now)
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

    private static void requireUse(X509Certificate certificate, Role role)
            throws CertificateException {
        if (!role.isAllowed(certificate)) {
            throw new CertificateException(name(certificate) + " is not valid for " + role.plural
                    + ", according to its extended key usage");
        }
    }

    private static void requireSafeSignature(X509Certificate certificate)
            throws CertificateException {
        String algorithm = certificate.getSigAlgName().toUpperCase(Locale.ROOT);
        if (algorithm.startsWith("SHA1") || algorithm.startsWith("MD")) {
            throw new CertificateException(name(certificate)
                    + " is signed by an insecure algorithm, " + certificate.getSigAlgName()
                    + "; reissue the certificate with SHA-256 or stronger");
        }
    }

    private static boolean isInDate(X509Certificate certificate, Instant now) {
        return !now.isAfter(certificate.getNotAfter().toInstant())
                && !now.isBefore(certificate.getNotBefore().toInstant());
    }

    /*
     * Whether an authority may sign certificates. A member's own certificate may be trusted, but
     * not the certificates that its owner signs (Go: CheckSignatureFrom).
     */
    private static boolean signs(X509Certificate authority) {
        boolean[] usage = authority.getKeyUsage();
        boolean isAuthority = authority.getBasicConstraints() >= 0
                || authority.getVersion() < WITH_EXTENSIONS;
        return isAuthority && (usage == null || usage[SIGNS_CERTIFICATES]);
    }

    /* Finds the reason, because the JDK only reports that there is no path. */
    private CertificateException untrusted(X509Certificate[] chain, Instant now,
            @Nullable GeneralSecurityException noPath) {
        for (X509Certificate one : chain) {
            for (X509Certificate above : issuers(one, chain)) {
                try {
                    requireInDate(above, now);
                } catch (CertificateException outOfDate) {
                    return outOfDate;
                }
            }
        }
        X509Certificate last = chain[chain.length - 1];
        CertificateException unknown = new CertificateException(
                name(chain[0]) + " is not signed by a trusted CA: the last issuer is "
                        + last.getIssuerX500Principal());
        if (noPath != null) {
            unknown.addSuppressed(noPath);
        }
        return unknown;
    }

    private List<X509Certificate> issuers(X509Certificate of, X509Certificate[] chain) {
        return Stream.concat(Stream.of(chain), authorities.stream())
                .filter(one -> !one.equals(of)
                        && one.getSubjectX500Principal().equals(of.getIssuerX500Principal()))
                .toList();
    }

    private static String name(X509Certificate certificate) {
        return "the certificate of " + certificate.getSubjectX500Principal();
    }

    /**
     * Go's rules for the certificates between the first one and the authority. For one search at a
     * time. An attacker may send many certificates with the same names, which the JDK would try in
     * every order; this class limits that.
     */
    private static final class Rules extends PKIXCertPathChecker {
        private final Role role;
        /** Shared by the copies that the JDK makes of this checker. */
        private final AtomicInteger looked = new AtomicInteger();

        Rules(Role role) {
            this.role = role;
        }

        @Override
        public void init(boolean forward) {}

        @Override
        public boolean isForwardCheckingSupported() {
            // The checker must run during the search, because checking a complete path would be too
            // late.
            return true;
        }

        @Override
        public Set<String> getSupportedExtensions() {
            return Set.of();
        }

        @Override
        public void check(Certificate certificate, Collection<String> unresolved)
                throws CertPathValidatorException {
            if (looked.incrementAndGet() > LOOKS_MAX) {
                throw new CertPathValidatorException(
                        "found no chain to a trusted CA after trying " + LOOKS_MAX
                                + " certificates");
            }
            try {
                requireUse((X509Certificate) certificate, role);
                requireSafeSignature((X509Certificate) certificate);
            } catch (CertificateException refused) {
                throw new CertPathValidatorException(refused);
            }
        }
    }
}
