// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.security.cert.Certificate;
import java.security.cert.PKIXCertPathChecker;
import java.util.Collection;
import java.util.Set;

/** Lets the JDK's validator pass the critical extensions that Go knows, but does not use (crypto/x509: processExtensions). Stateless. */
final class IgnoredExtensions extends PKIXCertPathChecker {
    /** As in etcd, only the configured file revokes certificates. */
    private static final String CRL_DISTRIBUTION_POINTS = "2.5.29.31";

    @Override
    public void init(boolean forward) {}

    @Override
    public boolean isForwardCheckingSupported() {
        return true;
    }

    @Override
    public Set<String> getSupportedExtensions() {
        return Set.of(CRL_DISTRIBUTION_POINTS);
    }

    @Override
    public void check(Certificate certificate, Collection<String> unresolvedCritical) {
        unresolvedCritical.removeAll(getSupportedExtensions());
    }
}
