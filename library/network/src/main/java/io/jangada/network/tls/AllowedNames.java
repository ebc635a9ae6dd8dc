// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import static io.jangada.network.tls.PathRules.name;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraintValidatorException;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PKIXNameConstraintValidator;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.jspecify.annotations.Nullable;

/**
 * Checks the name constraints of an authority (RFC 5280, 4.2.1.10). {@link NameMatch} has Go's rules for the kinds of names that Go knows;
 * Bouncy Castle checks the other kinds. Only this class needs that library, which is optional. Immutable.
 */
final class AllowedNames {
    private static final Set<Integer> KINDS_OF_GO = Set.of(GeneralName.dNSName,
            GeneralName.rfc822Name, GeneralName.uniformResourceIdentifier, GeneralName.iPAddress);

    private final List<GeneralSubtree> permitted;
    private final List<GeneralSubtree> excluded;
    /** Go ignores limits on subjects, but refuses the authority if they are critical. The JDK ignores those of a trusted authority. */
    private final boolean limitsSubjects;

    private AllowedNames(X509Certificate authority) throws CertificateException {
        Extension extension = new JcaX509CertificateHolder(authority)
                .getExtension(Extension.nameConstraints);
        NameConstraints limits = NameConstraints.getInstance(extension.getParsedValue());
        limitsSubjects = extension.isCritical();
        permitted = list(limits.getPermittedSubtrees());
        excluded = list(limits.getExcludedSubtrees());
        if (bases().anyMatch(base -> base.getTagNo() == GeneralName.iPAddress
                && !NameMatch.areAddresses(octets(base), 2))) {
            throw new IllegalArgumentException("an IP range is not an address with a mask");
        }
    }

    private static List<GeneralSubtree> list(GeneralSubtree @Nullable [] subtrees) {
        return subtrees == null ? List.of() : List.of(subtrees);
    }

    /** Whether {@code authority}, which has passed {@link #check}, limits a kind of name that Go does not know, such as subjects. */
    static boolean limitsOtherKinds(X509Certificate authority) throws CertificateException {
        return new AllowedNames(authority).bases()
                .anyMatch(base -> !KINDS_OF_GO.contains(base.getTagNo()));
    }

    /** Throws if a certificate {@code below} has a name that {@code authority} does not allow. */
    static void check(X509Certificate authority, List<X509Certificate> below)
            throws CertificateException {
        try {
            AllowedNames allowed = new AllowedNames(authority);
            for (X509Certificate one : below) {
                for (GeneralName name : allowed.limitedNames(one)) {
                    if (!allowed.allows(name)) {
                        throw new CertificateException(name(one)
                                + " has a name that violates the name constraints in "
                                + name(authority) + ": " + name.getName());
                    }
                }
            }
        } catch (IllegalArgumentException | IllegalStateException malformed) {
            throw new CertificateException("cannot check the name constraints in " + name(authority)
                    + ": " + malformed.getMessage(), malformed);
        }
    }

    private List<GeneralName> limitedNames(X509Certificate certificate)
            throws CertificateException {
        JcaX509CertificateHolder parsed = new JcaX509CertificateHolder(certificate);
        Extension others = parsed.getExtension(Extension.subjectAlternativeName);
        List<GeneralName> names = new ArrayList<>();
        if (others != null) {
            names.addAll(List.of(GeneralNames.getInstance(others.getParsedValue()).getNames()));
        }
        if (limitsSubjects && parsed.getSubject().getRDNs().length > 0) {
            names.add(new GeneralName(parsed.getSubject()));
        }
        return names;
    }

    private boolean allows(GeneralName name) {
        String text = name.getName().toString();
        return switch (name.getTagNo()) {
            case GeneralName.dNSName -> NameMatch.isDomain(text)
                    && allows(name, base -> NameMatch.isInDomain(text, text(base)))
                    && bases(excluded, name).noneMatch(base -> NameMatch.covers(text, text(base)));
            case GeneralName.rfc822Name -> NameMatch.isMailbox(text)
                    ? allows(name, base -> NameMatch.isMailboxIn(text, text(base)))
                    : NameMatch.isQuotedMailbox(text)
                            && bases().noneMatch(base -> base.getTagNo() == name.getTagNo());
            case GeneralName.uniformResourceIdentifier -> NameMatch.domainOfUri(text)
                    .filter(host -> allows(name, base -> NameMatch.isInDomain(host, text(base))))
                    .isPresent();
            case GeneralName.iPAddress -> NameMatch.areAddresses(octets(name), 1)
                    && allows(name, base -> NameMatch.isInNetwork(octets(name), octets(base)));
            default -> allowsOtherKind(name);
        };
    }

    private boolean allows(GeneralName name, Predicate<GeneralName> isWithin) {
        return (bases(permitted, name).findAny().isEmpty()
                || bases(permitted, name).anyMatch(isWithin))
                && bases(excluded, name).noneMatch(isWithin);
    }

    private boolean allowsOtherKind(GeneralName name) {
        PKIXNameConstraintValidator validator = new PKIXNameConstraintValidator();
        validator.intersectPermittedSubtree(ofKind(permitted, name).toArray(GeneralSubtree[]::new));
        ofKind(excluded, name).forEach(validator::addExcludedSubtree);
        try {
            validator.checkPermitted(name);
            validator.checkExcluded(name);
            return true;
        } catch (NameConstraintValidatorException _) {
            return false;
        }
    }

    private static Stream<GeneralSubtree> ofKind(List<GeneralSubtree> subtrees, GeneralName name) {
        return subtrees.stream().filter(one -> one.getBase().getTagNo() == name.getTagNo());
    }

    private Stream<GeneralName> bases() {
        return Stream.concat(permitted.stream(), excluded.stream()).map(GeneralSubtree::getBase);
    }

    private static Stream<GeneralName> bases(List<GeneralSubtree> subtrees, GeneralName name) {
        return ofKind(subtrees, name).map(GeneralSubtree::getBase);
    }

    private static String text(GeneralName name) {
        return name.getName().toString();
    }

    private static byte[] octets(GeneralName address) {
        return ASN1OctetString.getInstance(address.getName()).getOctets();
    }
}
