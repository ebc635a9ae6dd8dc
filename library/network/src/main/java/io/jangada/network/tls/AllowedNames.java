// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import static io.jangada.network.tls.AuthorityLimits.name;

import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraintValidatorException;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PKIXNameConstraintValidator;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;

/**
 * Checks the name constraints of a trusted authority (RFC 5280, 4.2.1.10). Only this class needs
 * BouncyCastle, which is optional. Pure functions.
 */
final class AllowedNames {
    private AllowedNames() {}

    /** Throws if a certificate of {@code path} has a name that {@code authority} does not allow. */
    static void check(X509Certificate authority, List<? extends Certificate> path)
            throws CertificateException {
        Extension limits = new JcaX509CertificateHolder(authority)
                .getExtension(Extension.nameConstraints);
        PKIXNameConstraintValidator allowed = allowed(
                NameConstraints.getInstance(limits.getParsedValue()));
        for (Certificate one : path) {
            checkNames((X509Certificate) one, allowed, authority);
        }
    }

    private static PKIXNameConstraintValidator allowed(NameConstraints limits) {
        PKIXNameConstraintValidator allowed = new PKIXNameConstraintValidator();
        if (limits.getPermittedSubtrees() != null) {
            allowed.intersectPermittedSubtree(limits.getPermittedSubtrees());
        }
        if (limits.getExcludedSubtrees() != null) {
            for (GeneralSubtree excluded : limits.getExcludedSubtrees()) {
                allowed.addExcludedSubtree(excluded);
            }
        }
        return allowed;
    }

    private static void checkNames(X509Certificate certificate, PKIXNameConstraintValidator allowed,
            X509Certificate authority) throws CertificateException {
        Extension names = new JcaX509CertificateHolder(certificate)
                .getExtension(Extension.subjectAlternativeName);
        if (names == null) {
            return;
        }
        for (GeneralName name : GeneralNames.getInstance(names.getParsedValue()).getNames()) {
            try {
                allowed.checkPermitted(name);
                allowed.checkExcluded(name);
            } catch (NameConstraintValidatorException ignored) {
                throw new CertificateException(
                        name(certificate) + " has a name that violates the name constraints in "
                                + name(authority) + ": " + name.getName());
            }
        }
    }
}
