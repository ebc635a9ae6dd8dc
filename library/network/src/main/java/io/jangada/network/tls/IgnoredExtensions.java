// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.io.IOException;
import java.security.cert.Certificate;
import java.security.cert.PKIXCertPathChecker;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.Set;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x509.CRLDistPoint;
import org.bouncycastle.asn1.x509.DistributionPoint;
import org.bouncycastle.asn1.x509.DistributionPointName;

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
        if (unresolvedCritical.contains(CRL_DISTRIBUTION_POINTS)
                && AuthorityLimits.hasBouncyCastle()
                && Points.haveFullNames((X509Certificate) certificate)) {
            unresolvedCritical.remove(CRL_DISTRIBUTION_POINTS);
        }
    }

    /** Loads only with Bouncy Castle. */
    private static final class Points {
        /* Go refuses a name that is relative to the issuer, and any encoding but DER. */
        static boolean haveFullNames(X509Certificate certificate) {
            byte[] value = ASN1OctetString
                    .getInstance(certificate.getExtensionValue(CRL_DISTRIBUTION_POINTS))
                    .getOctets();
            try {
                CRLDistPoint points = CRLDistPoint.getInstance(value);
                return Arrays.equals(points.getEncoded(ASN1Encoding.DER), value)
                        && Arrays.stream(points.getDistributionPoints())
                                .map(DistributionPoint::getDistributionPoint)
                                .allMatch(name -> name == null
                                        || name.getType() == DistributionPointName.FULL_NAME);
            } catch (IOException | IllegalArgumentException | IllegalStateException _) {
                return false;
            }
        }
    }
}
