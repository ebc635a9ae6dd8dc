// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.certificates;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Object;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLDistPoint;
import org.bouncycastle.asn1.x509.CertificatePolicies;
import org.bouncycastle.asn1.x509.DistributionPoint;
import org.bouncycastle.asn1.x509.DistributionPointName;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PolicyConstraints;
import org.bouncycastle.asn1.x509.PolicyInformation;
import org.bouncycastle.asn1.x509.PolicyQualifierInfo;

/**
 * An extension that a generated certificate may have.
 *
 * @param needsNewGo whether the Go of etcd 3.4 judges it otherwise than that of etcd 3.7
 */
record Trait(String name, Extension extension, boolean needsNewGo) {

    private static final int DNS = GeneralName.dNSName;
    private static final int IP = GeneralName.iPAddress;
    private static final int MAIL = GeneralName.rfc822Name;
    private static final int URI = GeneralName.uniformResourceIdentifier;
    private static final ASN1ObjectIdentifier UNKNOWN = new ASN1ObjectIdentifier("1.2.3.4");

    static final Trait CA = of("CA", Extension.basicConstraints, new BasicConstraints(true));

    /** For each kind of certificate. */
    static final List<Trait> COMMON = List.of(
            use("for clients", KeyPurposeId.id_kp_clientAuth),
            use("for servers", KeyPurposeId.id_kp_serverAuth),
            use("for any use", KeyPurposeId.anyExtendedKeyUsage),
            of("only enciphers", Extension.keyUsage, new KeyUsage(KeyUsage.keyEncipherment)),
            of("signs certificates", Extension.keyUsage, new KeyUsage(KeyUsage.keyCertSign)),
            of("policy with a qualifier", Extension.certificatePolicies,
                    new CertificatePolicies(new PolicyInformation(UNKNOWN,
                            new DERSequence(new PolicyQualifierInfo("http://example.com/cps"))))),
            crl("names its CRL", new DistributionPointName(
                    new GeneralNames(new GeneralName(URI, "http://example.com/crl")))),
            of("unknown extension", UNKNOWN, DERNull.INSTANCE).optional(),
            of("names an earlier certificate of its issuer", Extension.authorityKeyIdentifier,
                    new AuthorityKeyIdentifier(new byte[]{1},
                            new GeneralNames(new GeneralName(new X500Name("CN=earlier"))),
                            BigInteger.TEN))
                    .optional());

    /** For users and intermediate CAs. */
    static final Trait UNKNOWN_CRITICAL = of("unknown critical extension", UNKNOWN,
            DERNull.INSTANCE);

    /** For users. */
    static final Trait RELATIVE_CRL = crl("names its CRL relative to the issuer",
            new DistributionPointName(DistributionPointName.NAME_RELATIVE_TO_CRL_ISSUER,
                    new X500Name("CN=crl").getRDNs()[0]))
            .forNewGo();

    /** For users. */
    static final List<Trait> NAMES = List.of(name(DNS, "example.com"), name(DNS, "A.Example.com"),
            name(DNS, "a_b.example.com"), name(DNS, "b.example.com"), name(DNS, "badexample.com"),
            name(DNS, "*.example.com").forNewGo(), name(DNS, "b.example.com."),
            name(DNS, "a..example.com"), name(DNS, "other.org"), name(IP, "10.0.0.1"),
            name(IP, "192.168.0.1"), name(IP, "fd00::1"), name(MAIL, "alice@example.com"),
            name(MAIL, "bob@a.example.com"), name(MAIL, "alice@other.org"),
            name(URI, "spiffe://example.com/alice"), name(URI, "https://u@a_b.example.com:1/"),
            name(URI, "spiffe://other.org/alice"), name(URI, "https://10.0.0.1/").forNewGo(),
            name(URI, "urn:user:alice").forNewGo(),
            // The JDK cannot read this name if it is critical: see differences.md.
            name(URI, "spiffe://example.com/auth0|1").optional());

    /** For CAs. */
    static final List<Trait> LIMITS = Stream.concat(
            Stream.of(new GeneralName(DNS, "example.com"), new GeneralName(DNS, ".example.com"),
                    new GeneralName(DNS, "b.example.com"), new GeneralName(DNS, ""),
                    new GeneralName(IP, "10.0.0.0/8"), new GeneralName(IP, "0.0.0.0/0"),
                    new GeneralName(MAIL, "example.com"),
                    new GeneralName(MAIL, "alice@example.com"), new GeneralName(URI, "example.com"),
                    new GeneralName(URI, ".example.com")).flatMap(Trait::limits),
            Stream.of(of("no CA below", Extension.basicConstraints, new BasicConstraints(0)),
                    of("one CA below", Extension.basicConstraints, new BasicConstraints(1)),
                    of("no CA", Extension.basicConstraints, new BasicConstraints(false))))
            .toList();

    /** For intermediate CAs. */
    static final Trait REQUIRES_POLICY = of("requires a policy", Extension.policyConstraints,
            new PolicyConstraints(BigInteger.ZERO, null)).forNewGo();

    private static Trait of(String name, ASN1ObjectIdentifier id, ASN1Object value) {
        try {
            return new Trait(name, new Extension(id, true, value.getEncoded()), false);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static Trait crl(String name, DistributionPointName place) {
        return of(name, Extension.cRLDistributionPoints,
                new CRLDistPoint(
                        new DistributionPoint[]{new DistributionPoint(place, null, null)}));
    }

    private static Trait use(String name, KeyPurposeId use) {
        return of(name, Extension.extendedKeyUsage, new ExtendedKeyUsage(use));
    }

    private static Trait name(int kind, String name) {
        return of("is " + name, Extension.subjectAlternativeName,
                new GeneralNames(new GeneralName(kind, name)));
    }

    private static Stream<Trait> limits(GeneralName base) {
        GeneralSubtree[] subtrees = {new GeneralSubtree(base)};
        return Stream.of(
                of("permits " + base, Extension.nameConstraints,
                        new NameConstraints(subtrees, null)),
                of("excludes " + base, Extension.nameConstraints,
                        new NameConstraints(null, subtrees)));
    }

    private Trait optional() {
        return new Trait(name,
                new Extension(extension.getExtnId(), false, extension.getExtnValue()), needsNewGo);
    }

    private Trait forNewGo() {
        return new Trait(name, extension, true);
    }

    @Override
    public String toString() {
        return name;
    }
}
