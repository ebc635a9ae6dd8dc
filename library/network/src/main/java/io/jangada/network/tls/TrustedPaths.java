// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import static io.jangada.network.tls.PathRules.name;

import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether certificates lead to a trusted authority. It tries every path, as Go does, because etcd and its clients are written in Go
 * (crypto/x509: Certificate.Verify). {@link PathRules} judges each one. In contrast to the JDK's trust managers, Go ignores key identifiers
 * and the key usage of the first certificate, and accepts a trusted certificate without a path. Immutable; for any thread.
 */
final class TrustedPaths {
    private static final String EXTENDED_KEY_USAGE = "2.5.29.37";
    private static final String ANY_USE = "2.5.29.37.0";
    /** The intermediates to try for one certificate. An attacker may send many with the same names (Go: maxChainSignatureChecks). */
    private static final int LOOKS_MAX = 100;

    private final Map<X500Principal, List<X509Certificate>> authorities;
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

        /** Throws unless the extended key usage allows this role. It also restricts authorities. */
        void requireAllowed(X509Certificate certificate) throws CertificateException {
            if (!isAllowed(certificate)) {
                throw new CertificateException(
                        PathRules.name(certificate) + " is not valid for " + plural
                                + ", according to its extended key usage");
            }
        }

        private boolean isAllowed(X509Certificate certificate) {
            try {
                List<String> uses = certificate.getExtendedKeyUsage();
                // The JDK also returns null for a malformed extension.
                return uses == null
                        ? certificate.getExtensionValue(EXTENDED_KEY_USAGE) == null
                        : uses.contains(use) || uses.contains(ANY_USE);
            } catch (CertificateParsingException _) {
                return false;
            }
        }
    }

    TrustedPaths(Collection<X509Certificate> authorities, InstantSource clock) {
        this.authorities = authorities.stream().distinct()
                .collect(Collectors.groupingBy(X509Certificate::getSubjectX500Principal));
        this.clock = clock;
    }

    X509Certificate[] authorities() {
        return authorities.values().stream().flatMap(List::stream).toArray(X509Certificate[]::new);
    }

    /**
     * Throws if the first certificate of {@code chain} is not trusted, with the reason. The others
     * may help to find a path.
     */
    void check(X509Certificate[] chain, Role role) throws CertificateException {
        Instant now = clock.instant();
        X509Certificate shown = chain[0];
        PathRules.requireInDate(shown, now);
        role.requireAllowed(shown);
        if (shown.hasUnsupportedCriticalExtension()) {
            throw new CertificateException(
                    name(shown) + " has an unknown critical extension; reissue the"
                            + " certificate without that extension");
        }
        if (authoritiesNamed(shown.getSubjectX500Principal()).contains(shown)) {
            return;
        }
        PathRules.requireSafeSignature(shown);
        Search search = new Search(List.of(chain), new PathRules(role, now));
        if (!search.completes(List.of(shown))) {
            throw search.refusal();
        }
    }

    private List<X509Certificate> authoritiesNamed(X500Principal name) {
        return authorities.getOrDefault(name, List.of());
    }

    /** A search by names, depth first. It checks signatures only in complete paths, so a stranger's certificates cost little. */
    private final class Search {
        private final List<X509Certificate> chain;
        private final PathRules rules;
        private int lookCount;
        /** Why the first path with correct signatures was refused. */
        private @Nullable CertificateException reason;

        Search(List<X509Certificate> chain, PathRules rules) {
            this.chain = chain;
            this.rules = rules;
        }

        /** Whether {@code path}, which begins with the shown certificate, can be extended to a valid one. */
        boolean completes(List<X509Certificate> path) {
            X500Principal issuer = path.getLast().getIssuerX500Principal();
            for (X509Certificate authority : authoritiesNamed(issuer)) {
                if (isValid(extended(path, authority))) {
                    return true;
                }
            }
            for (X509Certificate next : chain) {
                if (next.getSubjectX500Principal().equals(issuer) && !path.contains(next)
                        && lookCount++ < LOOKS_MAX && completes(extended(path, next))) {
                    return true;
                }
            }
            return false;
        }

        private boolean isValid(List<X509Certificate> path) {
            if (!PathRules.isSigned(path)) {
                return false;
            }
            try {
                rules.check(path);
                return true;
            } catch (CertificateException refused) {
                reason = reason == null ? refused : reason;
                return false;
            }
        }

        private static List<X509Certificate> extended(List<X509Certificate> path,
                X509Certificate issuer) {
            List<X509Certificate> longer = new ArrayList<>(path);
            longer.add(issuer);
            return longer;
        }

        CertificateException refusal() {
            if (reason instanceof CertificateExpiredException
                    || reason instanceof CertificateNotYetValidException) {
                return reason;
            }
            return new CertificateException(name(chain.getFirst())
                    + " is not signed by a trusted CA: "
                    + (reason == null
                            ? "the last issuer is " + chain.getLast().getIssuerX500Principal()
                            : reason.getMessage()));
        }
    }
}
